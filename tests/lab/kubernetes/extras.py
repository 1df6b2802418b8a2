# SPDX-License-Identifier: GPL-3.0-or-later
"""Programs of other projects, with the manifests and charts that they publish: built for the tests that want them.

The lab's release mirror serves each extra's folder `web`: its manifest under the path that it has at home, and its
images as a registry does.
"""

from __future__ import annotations

import functools
import hashlib
import re
import shutil
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

import yaml
from ansible_collections.slipway.cluster.plugins.module_utils._cluster.spec.schema import ADDON_URLS
from ansible_collections.slipway.cluster.plugins.module_utils._node.objects import merge

from tests.lab.kubernetes import charts, images, programs, store
from tests.lab.kubernetes.images import Image

LOADER = "/lib64/ld-linux-x86-64.so.2"
FLUX = "github.com/fluxcd"
# Name -> the arguments of programs.build_as_published.
MODULES = {
    "metallb": (
        "go.universe.tf/metallb", "0.16.2", {"controller": "./controller", "speaker": "./speaker"}, (), ("config",),
    ),
    "local-path": (
        "github.com/rancher/local-path-provisioner", "0.0.37", {"local-path-provisioner": "."}, (), ("deploy",),
    ),
    "flux": (f"{FLUX}/flux2/v2", "2.9.5", {}, (), ("manifests",)),
    **{
        name: (f"{FLUX}/{name}", "1.9.5", {name: "."}, (f"{FLUX}/{name}/api",), ("config",))
        for name in ("source-controller", "kustomize-controller")
    },
    "argocd": (
        "github.com/argoproj/argo-cd/v3", "3.6.2", {"argocd": "./cmd"},
        ("github.com/argoproj/argo-cd/gitops-engine/v3",), ("manifests", "hack"),
    ),
}  # fmt: skip
CONTROLLERS = ("source-controller", "kustomize-controller")
TRAEFIK = "docker.io/library/traefik:v3.7.1"
# As RKE2 changes the chart. Without Traefik's own kinds, which RKE2 has in a chart of their own.
RKE2_TRAEFIK = {
    "image": {"tag": TRAEFIK.partition(":")[2]},
    "deployment": {"kind": "DaemonSet"},
    "updateStrategy": {"rollingUpdate": {"maxUnavailable": 1, "maxSurge": 0}},
    "ingressClass": {"isDefaultClass": False, "name": "traefik"},
    "providers": {"kubernetesCRD": {"enabled": False}, "kubernetesIngress": {"ingressClass": "traefik"}},
    "ports": {"web": {"hostPort": 80}, "websecure": {"hostPort": 443}},
    "service": {"spec": {"type": "ClusterIP"}},
    "global": {"checkNewVersion": False},
}


def _built(name: str) -> Path:
    return store.store_path() / f"{name}-{MODULES[name][1]}"


def _publish(target: Path, name: str, manifest: str, made: Mapping[str, Image]) -> None:
    """made has the images by a part of their names; the whole names are the manifest's."""
    named = set(re.findall(r"image: (\S+:\S+)", manifest))
    whole = {each if "." in each.partition("/")[0] else f"docker.io/{each}" for each in named}
    images.publish({each: next(made[key] for key in made if key in each) for each in whole}, target, target / "web")
    path = target / "web" / urlsplit(ADDON_URLS[name]).path.lstrip("/")
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(manifest)


def _program(module: str, name: str) -> Image:
    return Image([f"/bin/{name}"], {f"bin/{name}": str(_built(module) / "bin" / name)}, {}, {}, user="65534")


def _with_libraries(files: Mapping[str, str], **environment: str) -> dict[str, str]:
    """Files of an image, and the shared libraries that they load."""
    listing = programs.run(["ldd", *files.values()], **environment)
    libraries = {f"lib/{name}": path for name, path in re.findall(r"(\S+) => (/\S+)", listing)}
    return {**files, **libraries, LOADER.lstrip("/"): LOADER}


def metallb(target: Path) -> None:
    manifest = (_built("metallb") / "config/manifests/metallb-native.yaml").read_text()
    made = {
        "controller": _program("metallb", "controller"),
        "speaker": replace(_program("metallb", "speaker"), user=""),
    }
    _publish(target, "metallb", manifest, made)


def local_path(target: Path) -> None:
    manifest = (_built("local-path") / "deploy/local-path-storage.yaml").read_text()
    _publish(target, "local-path", manifest, {"local-path": _program("local-path", "local-path-provisioner")})


def flux(target: Path) -> None:
    """As Flux makes its install.yaml, of two of its controllers; these send their events to no third one."""
    tree = Path(shutil.copytree(_built("flux") / "manifests", target / "manifests"))
    for name in CONTROLLERS:
        base = tree / "bases" / name
        for part in ("crd", "manager"):
            shutil.copytree(_built(name) / "config" / part, base / part)
        text = re.sub(r"https:\S+\.crds\.yaml", "crd", (base / "kustomization.yaml").read_text())
        (base / "kustomization.yaml").write_text(re.sub(r"https:\S+\.deployment\.yaml", "manager", text))
    top = tree / "install/kustomization.yaml"
    top.write_text(re.sub(rf"  - \.\./bases/(?!{'|'.join(CONTROLLERS)}).*\n", "", top.read_text()))
    kubectl = store.store_path() / next(iter(store.RELEASES)) / "bin/kubectl"
    manifest = re.sub(r" *- --events-addr=.*\n", "", programs.run([str(kubectl), "kustomize", str(top.parent)]))
    _publish(target, "flux", manifest, {name: _program(name, name) for name in CONTROLLERS})
    shutil.rmtree(tree)


def argocd(target: Path) -> None:
    """Its git and ssh are this machine's. Dex only has to be there: without a configuration it is never started."""
    root, busybox = target / "root", {"bin/busybox": str(store.store_path() / images.BUSYBOX["bin/busybox"])}
    programs.unpack([f"{name}/bookworm" for name in ("redis-tools", "libjemalloc2", "liblzf1", "libatomic1")], root)
    server = {"bin/redis-server": str(root / "usr/bin/redis-check-rdb")}
    redis = _with_libraries(server, LD_LIBRARY_PATH=str(root / "usr/lib/x86_64-linux-gnu"))
    helper = Path(programs.run(["git", "--exec-path"]).strip()) / "git-remote-http"
    tools = {"bin/git": "/usr/bin/git", "bin/ssh": "/usr/bin/ssh", "bin/git-remote-http": str(helper)}
    parts = ("server", "repo-server", "application-controller", "applicationset-controller", "notifications")
    start = '#!/bin/sh\n{}ARGOCD_GPG_ENABLED=false exec /usr/local/bin/argocd "$@"\n'
    scripts = {
        **{f"usr/local/bin/argocd-{name}": start.format(f"ARGOCD_BINARY_NAME=argocd-{name} ") for name in parts},
        "bin/argocd": start.format(""),
        "bin/git-verify-wrapper.sh": (_built("argocd") / "hack/git-verify-wrapper.sh").read_text(),
        "bin/start": '#!/bin/sh\nexec "$@"\n',
        "etc/passwd": "argocd:x:999:999::/tmp:/bin/sh\n",
    }
    files = {**_with_libraries(tools), **busybox, "usr/local/bin/argocd": str(_built("argocd") / "bin/argocd")}
    made = {
        "argoproj": Image(["/bin/start"], files, {**images.SHELL, **images.TOOLS}, scripts, user="999"),
        "redis": Image(["/bin/redis-server"], redis, {}, {}),
        "dex": Image(["/bin/true"], busybox, scripts={"bin/dex": "#!/bin/sh\nexit 1\n"}, user="1001"),
    }
    _publish(target, "argocd", (_built("argocd") / "manifests/install.yaml").read_text(), made)
    shutil.rmtree(root)


def ingress(target: Path) -> None:
    """Charts of RKE2's two ingress controllers. ingress-nginx can't be had: Traefik plays it, in a chart of ours."""
    programs.unpack_conda([f"traefik={TRAEFIK.partition(':v')[2]}"], target / "conda")
    files = {"traefik": "conda/bin/traefik", LOADER.lstrip("/"): LOADER}
    images.publish({TRAEFIK: Image(["/traefik"], files, {}, {})}, target, target / "web")
    published = programs.fetch("github.com/traefik/traefik-helm-chart", "41.6.0+incompatible") / "traefik"
    chart = target / "conda/rke2-traefik"
    shutil.copytree(published, chart, ignore=shutil.ignore_patterns("crds", "*.md", "tests"))
    for name, changes in {"Chart.yaml": {"name": chart.name}, "values.yaml": RKE2_TRAEFIK}.items():
        (chart / name).write_text(yaml.safe_dump(merge(yaml.safe_load((chart / name).read_text()), changes)))
    for folder in (chart, NGINX):
        (target / f"{folder.name}.tgz").write_bytes(charts.archive(folder))
    shutil.rmtree(target / "conda")


NGINX = charts.HERE / "extra/rke2-ingress-nginx"
# Name -> how it is packed, and the modules that it is built from.
EXTRAS = {
    "metallb": (metallb, ["metallb"]),
    "local-path": (local_path, ["local-path"]),
    "flux": (flux, ["flux", *CONTROLLERS]),
    "argocd": (argocd, ["argocd"]),
    "ingress": (ingress, []),
}


def folder_of(name: str) -> str:
    """An extra's folder in the store."""
    recipe = Path(__file__).read_bytes() + Path(images.__file__).read_bytes() + charts.archive(NGINX)
    return f"extra-{name}-{hashlib.sha256(recipe).hexdigest()[:12]}"


def build(*names: str) -> None:
    """Several in one go share what they compile. On two cores: MetalLB 3 minutes, Flux 8, Argo CD 12."""
    parts: dict[str, store.Part] = {}
    for name in names:
        pack, modules = EXTRAS[name]
        for each in modules:
            module, version, wanted, inner, keep = MODULES[each]
            make = functools.partial(
                programs.build_as_published, module=module, version=version, programs=wanted, inner=inner, keep=keep
            )
            parts[_built(each).name] = store.Part(store.digest(*MODULES[each]), make)
        parts[folder_of(name)] = store.Part("", pack)
    store.build(more=parts)
