# shellcheck shell=bash disable=SC2154 # variables are set by the reader
# Part of tools/image: writes trees of files as an OCI layout in the folder $image.

MANIFEST_TYPE=application/vnd.oci.image.manifest.v1+json
INDEX_TYPE=application/vnd.oci.image.index.v1+json
# By architecture: the fields of its manifest's descriptor, and those of its entry in Docker's manifest.json.
declare -A descriptors=() docker_entries=()

# Puts a file under the name of its digest, and prints that.
keep() {
    local digest
    digest=$(sha256sum "$1" | cut -d' ' -f1)
    mv "$1" "$image/blobs/sha256/$digest"
    echo "$digest"
}

# described MEDIA-TYPE DIGEST
described() { echo '"mediaType": "'"$1"'", "digest": "sha256:'"$2"'", "size": '"$(stat -c %s "$image/blobs/sha256/$2")"; }

# The same files make the same archive, whoever builds it.
fixed_tar() { tar --sort=name --mtime="@$time" --owner=0 --group=0 --numeric-owner --format=gnu "$@"; }

pack() {
    fixed_tar -C "$1" -cf "$1.tar" .
    sha256sum "$1.tar" | cut -d' ' -f1 >"$1.content"
    gzip -n4 "$1.tar"
}

# add_layer TREE COMMENT: appends to the lists of add_image.
add_layer() {
    local digest
    digest=$(keep "$1.tar.gz")
    contents+=', "sha256:'$(<"$1.content")'"'
    layers+=', {'$(described application/vnd.oci.image.layer.v1.tar+gzip "$digest")'}'
    paths+=', "blobs/sha256/'$digest'"'
    histories+=', {"created": "'$created'", "created_by": "tools/image: '$2'"}'
}

# add_image ARCHITECTURE FOLDER: of the trees in FOLDER. The cache, which is another one each time, is a
# layer of its own.
add_image() {
    local layer packer packers=() layers='' contents='' histories='' paths='' created labels config
    mkdir -p "$image/blobs/sha256"
    say "packing"
    for layer in system programs cache; do
        pack "$2/$layer" &
        packers+=($!)
    done
    for packer in "${packers[@]}"; do patiently "packing" wait "$packer" || die "cannot pack the files"; done

    created=$(date -u --date="@$time" +%Y-%m-%dT%H:%M:%SZ)
    add_layer "$2/system" "Debian packages"
    add_layer "$2/programs" "weaved and its runtime"
    add_layer "$2/cache" "start cache"

    labels=org.opencontainers.image
    labels='"'$labels'.title": "weaved", "'$labels'.version": "'$version'", "'$labels'.licenses": "Apache-2.0",
    "'$labels'.description": "one Ethernet switch for the containers of many hosts"'${revision:+',
    "org.opencontainers.image.revision": "'$revision'"'}
    cat >"$2/config" <<CONFIG
{"created": "$created", "architecture": "$1", "os": "linux",
 "config": {"Env": ["PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8"], "Cmd": ["weaved"], "Labels": {$labels}},
 "rootfs": {"type": "layers", "diff_ids": [${contents#, }]}, "history": [${histories#, }]}
CONFIG
    config=$(keep "$2/config")
    cat >"$2/manifest" <<MANIFEST
{"schemaVersion": 2, "mediaType": "$MANIFEST_TYPE",
 "config": {$(described application/vnd.oci.image.config.v1+json "$config")},
 "layers": [${layers#, }]}
MANIFEST
    descriptors[$1]=$(described $MANIFEST_TYPE "$(keep "$2/manifest")")', "platform": {"architecture": "'$1'", "os": "linux"}'
    docker_entries[$1]='"Config": "blobs/sha256/'$config'", "Layers": ['${paths#, }']'
}

# write_archive FILE NAME:TAG: an OCI layout whose one name is the image, or the index of several; and beside
# it what Docker's classic image store looks for. That knows no index, so there each image gets its own tag.
write_archive() {
    local architecture descriptor manifests='' entries='' suffix=''
    for architecture in $(printf '%s\n' "${!descriptors[@]}" | sort); do
        descriptor=${descriptors[$architecture]}
        manifests+=", {$descriptor}"
        [ ${#descriptors[@]} = 1 ] || suffix=-$architecture
        entries+=', {'${docker_entries[$architecture]}', "RepoTags": ["'$2$suffix'"]}'
    done
    if [ ${#descriptors[@]} != 1 ]; then
        echo '{"schemaVersion": 2, "mediaType": "'$INDEX_TYPE'", "manifests": ['"${manifests#, }"']}' >"$image/index"
        descriptor=$(described $INDEX_TYPE "$(keep "$image/index")")
    fi
    echo '{"imageLayoutVersion": "1.0.0"}' >"$image/oci-layout"
    cat >"$image/index.json" <<INDEX
{"schemaVersion": 2, "manifests": [{$descriptor,
 "annotations": {"io.containerd.image.name": "$2", "org.opencontainers.image.ref.name": "${2##*:}"}}]}
INDEX
    echo "[${entries#, }]" >"$image/manifest.json"
    fixed_tar -C "$image" -cf "$1" blobs index.json manifest.json oci-layout
}
