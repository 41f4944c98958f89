# shellcheck shell=bash disable=SC2154 # variables are set by the reader
# Part of tools/image: the files of one architecture's image.

# What the shell scripts of the programs call, and what `weave bugreport` and the check for filters ask,
# beyond what the package wants; and what every Debian has.
FURTHER='dash, coreutils, util-linux, mount, libc-bin, base-files, ebtables, ipset, nftables'
# The plugin's script asks Docker for the swarm's managers with the first, and holds its socket with the second.
OF_PLUGIN='netcat-openbsd, socat'
# These only install others, or are wanted by such scripts or by ebtables-legacy-save.
LEFT_OUT='debconf|debianutils|dpkg|mawk|(lib)?perl[-0-9a-z.]*|tar'
SBOM=programs/usr/share/doc/weaved/sbom.json

# unpack_layers PACKAGE FOLDER: leaves the trees system, programs and cache in FOLDER.
unpack_layers() {
    local package=$1 folder=$2 architecture apt=command system
    architecture=$(field "$package" Architecture)
    mkdir -p "$folder"/{system,programs,cache/usr/lib/weaved}

    # The programs, as on a host that has the package. What fits no container is left out.
    dpkg-deb -x "$package" "$folder/programs"
    (cd "$folder/programs/usr" && rm -rf lib/systemd lib/NetworkManager share/{bash-completion,doc/weaved/docs,lintian,man,weaved})
    [ ! -d "$folder/programs/usr/lib/weaved/cache" ] \
        || mv "$folder/programs/usr/lib/weaved/cache" "$folder/cache/usr/lib/weaved/"

    if runs_here "$package"; then
        system=$(sed -n 's/^ID=//p' /etc/os-release)
        [ "$(id -u)" != 0 ] || patiently "reading the lists of packages" read_package_lists
    else
        apt=debian_apt system=debian
        use_debian "$architecture" "${DEBIAN_13[@]}"
    fi
    say "fetching Debian packages for $architecture"
    patiently "fetching" download_with_dependencies $apt "$folder/debs" \
        "$(field "$package" Depends), $(field "$package" Recommends), $FURTHER${plugin:+, $OF_PLUGIN}" \
        || die "apt-get could not fetch them: try again after apt-get update"
    unpack_system "$folder" "$system" "$architecture"
}

# Whether this machine has the architecture and the C library that a package needs.
runs_here() {
    local architecture libc
    architecture=$(dpkg --print-architecture)
    libc=$(field "$1" Depends | sed -n 's/.*libc6 (>= \([^)]*\)).*/\1/p')
    [ "$(field "$1" Architecture)" = "$architecture" ] \
        && dpkg --compare-versions "$(dpkg-query -W -f '${Version}' "libc6:$architecture")" ge "$libc"
}

# unpack_system FOLDER DISTRIBUTION ARCHITECTURE: also adds the packages to the bill of materials.
unpack_system() (
    cd "$1/system" || exit
    begin_root
    mkdir var/lib/dpkg/status.d
    parts=
    for deb in ../debs/*.deb; do
        read -r name its_version < <(dpkg-deb --show "$deb")
        [[ ! $name =~ ^($LEFT_OUT)$ ]] || continue
        unpack_package "$deb"
        # Here scanners look what is installed.
        dpkg-deb -f "$deb" >"var/lib/dpkg/status.d/$name"
        parts+='{"type": "library", "name": "'$name'", "version": "'$its_version'",'
        parts+='"purl": "pkg:deb/'"$2/$name@${its_version//+/%2B}?arch=$3"'"},'
    done
    # Their licences stay.
    find usr/share/doc -type f ! -name copyright -delete
    rm -rf usr/share/{bash-completion,bug,debconf,info,lintian,locale,man,menu} usr/lib/*/gconv
    find . -type f -perm /6000 -exec chmod ug-s {} +
    find . -xtype l -path './usr/share/*' -delete
    find usr var/lib -type d -empty -delete
    finish_root
    sed -i "s|^  \"components\" : \[|&$parts|" "../$SBOM"
)
