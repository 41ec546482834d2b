#!/bin/bash
# build.sh [ARCHIVE [DIR]] -- builds the image without a container engine, and names its file for `docker load`.
#
# ARCHIVE is one of installer/archive/build.sh, which is run if none is named.  DIR, by default build-image, also gets
# the image as an OCI layout, DIR/oci, with the tag "latest".  Needs umoci and skopeo, and no root.
set -euo pipefail
umask 022

here=$(cd "$(dirname "$0")" && pwd)
[[ $# -le 2 && ${1:-} != -* ]] || { echo "usage: $0 [ARCHIVE [DIR]]" >&2 && exit 2; }
for program in umoci skopeo; do
    command -v $program >/dev/null || { echo "$0: install the package $program" >&2 && exit 1; }
done
archive=${1:-$("$here/../archive/build.sh")}
mkdir -p "${2:-$here/../../build-image}"
out=$(cd "${2:-$here/../../build-image}" && pwd)
name=$(basename "$archive" .tar.gz)
version=${name#paddock-} version=${version%-linux-*}
arch=${name##*-}

# Prints umoci's options for the last stage of the Dockerfile, one on a line.
settings() {
    local instruction words word
    sed '1,/^COPY --from/d; s/[][",]//g' "$here/Dockerfile" | while read -r -a words; do
        instruction=${words[0],,}
        case $instruction in
        workdir) instruction=workingdir ;;
        expose) instruction=exposedports ;;
        esac
        for word in "${words[@]:1}"; do echo "--config.$instruction=$word"; done
    done
}

rm -rf "$out"/{root,oci,layer.tar} "$out"/paddock-*-image-*
"$here/root.sh" "$archive" "$out/root"
created=$(date -u ${SOURCE_DATE_EPOCH:+-d "@$SOURCE_DATE_EPOCH"} +%FT%TZ)
tar -C "$out/root" --sort=name --owner=0 --group=0 --numeric-owner --mtime="$created" -cf "$out/layer.tar" .
mapfile -t options < <(settings)
umoci init --layout "$out/oci"
cd "$out" # a colon in the path would end it, for both programs
umoci new --image oci:latest
umoci raw add-layer --image oci:latest --history.created "$created" --history.created_by "$name" layer.tar
umoci config --image oci:latest --no-history --created "$created" --os linux --architecture "${arch/x86_64/amd64}" \
    --config.label "org.opencontainers.image.version=$version" "${options[@]}"
umoci gc --layout oci
rm layer.tar

file=paddock-$version-image-$arch.tar
skopeo --insecure-policy copy --quiet --additional-tag paddock:latest oci:oci:latest \
    "docker-archive:$file:paddock:$version"
echo "$out/$file"
