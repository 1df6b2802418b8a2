#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# fetch_images.sh FOLDER ARCHIVE IMAGE MANIFEST ARCHITECTURE:
# one archive in OCI's layout, of an image or of those that a manifest names.
set -eu
umask 022
cd "$1"
archive=$2 images=$3
# Only those with a tag: the others are examples in the manifest's texts, or are replaced when it is applied.
[ -z "$4" ] || images=$(sed -n 's/^ *\(- \)\{0,1\}image: *"\{0,1\}\([^" ]*:[^" ]*\)"\{0,1\} *$/\2/p' "$4" | sort -u)
mkdir -p "$archive.layout"
for image in $images; do
    # containerd finds an image by its whole name only.
    case $image in
    *.*/* | *:*/*) ;;
    */*) image=docker.io/$image ;;
    *) image=docker.io/library/$image ;;
    esac
    skopeo copy --quiet --override-os linux --override-arch "$5" "docker://$image" "oci:$archive.layout:$image"
done
tar --create --file "$archive" --directory "$archive.layout" oci-layout index.json blobs
rm -r "$archive.layout"
# An archive that has its checksum beside it is whole.
cd "$(dirname "$archive")"
sha256sum "$(basename "$archive")" >"$(basename "$archive").partial"
mv "$(basename "$archive").partial" "$(basename "$archive").sha256"
