# SPDX-License-Identifier: GPL-3.0-or-later
"""slipway_images: where an image comes from is said once, and a download has a checksum."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ..._common import os_images as presets
from ..._common.errors import Refused
from ..._common.packing import format_of
from ..._common.values import Problem, choose_from, nearest, problem
from .declared import classes_and_hosts
from .images import SOURCES
from .normal import Spec

# How cloud-init knows what it is given; anything else it passes over with a warning.
USER_DATA = re.compile(r"#cloud-config|#!|#include|## template: jinja|#part-handler|Content-Type:|MIME-Version:", re.I)


def image_errors(spec: Spec) -> Iterator[Problem]:
    for name, image in spec["images"].items():
        yield from _source(name, image)
        path, text = f"slipway_images.{name}.user_data", image["user_data"] or ""
        if text and not USER_DATA.match(text):
            yield problem(path, "cloud-init would not know what this is", "begin with the line #cloud-config")
        if "PRIVATE KEY-----" in text:
            fix = "every user of the guest can read it: leave it out"
            yield problem(path, "it holds a private key (not shown)", fix)
    for path, each, its_class in classes_and_hosts(spec):
        if (each["boot"] or its_class.get("boot")) == "pxe":
            continue  # the boot server knows its own
        image = each["image"]
        # A name that isn't listed has its default volume; only a near miss of a listed one is an error for sure.
        guess = nearest(image, spec["images"]) if image and image not in spec["images"] else None
        if guess and image not in presets.PRESETS:
            yield problem(f"{path}.image", f"image {image} is not in slipway_images", f"did you mean {guess}?")


def _source(name: str, image: Mapping) -> Iterator[Problem]:
    path = f"slipway_images.{name}"
    given = [key for key in SOURCES if image[key]]
    if len(given) > 1:
        yield problem(f"{path}.{given[1]}", f"{' and '.join(given)} are all sources of the image", "keep one of them")
        return
    if image["preset"] and image["preset"] not in presets.PRESETS:
        fix = choose_from(image["preset"], presets.PRESETS, "preset")
        yield problem(f"{path}.preset", f"there is no preset {image['preset']}", fix)
    sums = [key for key in ("checksum", "checksum_url") if image[key]]
    if image["url"] and len(sums) != 1:
        words = "checksum and checksum_url are both set" if sums else "nothing tells whether the download is right"
        fix = "keep one of them" if sums else 'set checksum: "sha256:..." or checksum_url'
        yield problem(f"{path}.checksum", words, fix)
    elif sums and not image["url"]:
        reason = "a preset brings its own" if image["preset"] else "nothing is downloaded"
        yield problem(f"{path}.{sums[0]}", reason, "remove it, or set url instead")
    if image["url"]:
        try:
            format_of(image["url"], image["format"])
        except Refused as exc:
            yield problem(f"{path}.url", exc.words, exc.way_out or "")
    elif image["format"]:
        yield problem(f"{path}.format", "only a download by url needs it", "remove it")
    # An image without a source falls back to the preset of the same name.
    is_preset = image["preset"] or (not given and name in presets.PRESETS)
    if image["mirror"] and not is_preset:
        yield problem(f"{path}.mirror", "only a preset has files to mirror", "remove it, or set preset")
    if image["storage"] and (image["volume"] or image["template"] or image["bake"]):
        yield problem(f"{path}.storage", f"the {given[0]} names its storage already", "remove it")
