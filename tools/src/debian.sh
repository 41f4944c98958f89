# shellcheck shell=bash
# Downloads Debian's packages of any suite and architecture, for readers of tools/setup.sh. apt checks the
# signatures, with package lists of its own. Nothing is installed, and root is not needed.

DEBIAN_MIRROR=${WEAVED_DEBIAN_MIRROR:-http://deb.debian.org}
DEBIAN_KEYRING=/usr/share/keyrings/debian-archive-keyring.gpg
# The first release with a JDK 25. Packages and images for another architecture are made from it.
# shellcheck disable=SC2034 # for the readers
DEBIAN_13=(trixie trixie-security)

# use_debian ARCHITECTURE SUITE...: updates the lists of these suites, and makes debian_apt use them.
use_debian() {
    local suite archive
    debian_architecture=$1
    shift
    debian_state=$CACHE/debian/$(IFS=+; echo "$*")-$debian_architecture
    command -v apt-get >/dev/null || die "no apt-get here: build for $debian_architecture on Debian or Ubuntu"
    [ -r $DEBIAN_KEYRING ] || die "no $DEBIAN_KEYRING: install debian-archive-keyring"
    mkdir -p "$debian_state"/{lists,archives}/partial
    (
        flock 9
        for suite; do
            case $suite in *-security) archive=debian-security ;; *) archive=debian ;; esac
            echo "deb [signed-by=$DEBIAN_KEYRING] $DEBIAN_MIRROR/$archive $suite main"
        done >"$debian_state/sources.new"
        mv "$debian_state/sources.new" "$debian_state/sources.list"
        debian_apt apt-get update
    ) 9>"$debian_state/update.lock" || die "cannot read Debian's package lists at $DEBIAN_MIRROR"
}

# debian_apt apt-get|apt-cache ARGUMENT...: behaves as on a machine where nothing is installed.
debian_apt() {
    "$1" -qq -o "APT::Architecture=$debian_architecture" -o "APT::Architectures=$debian_architecture" \
        -o "Dir::Etc::SourceList=$debian_state/sources.list" -o Dir::Etc::SourceParts=/dev/null \
        -o Dir::Etc::Preferences=/dev/null -o Dir::Etc::PreferencesParts=/dev/null -o APT::Default-Release= \
        -o "Dir::State=$debian_state" -o "Dir::State::Lists=$debian_state/lists" -o Dir::State::status=/dev/null \
        -o "Dir::Cache=$debian_state" -o Dir::Cache::pkgcache=pkgcache.bin -o Acquire::GzipIndexes=false \
        -o Acquire::Languages=none -o Debug::NoLocking=true -o APT::Sandbox::User=root "${@:2}"
}

# download_with_dependencies APT FOLDER RELATIONS: leaves in FOLDER the packages that satisfy a list in the
# syntax of Depends. APT is debian_apt, or `command` for this machine's own sources.
download_with_dependencies() {
    mkdir -p "$2/partial"
    touch "$2/none"
    "$1" apt-get -qq -y -o APT::Sandbox::User=root -o Debug::NoLocking=true -o APT::Install-Recommends=false \
        -o "Dir::State::status=$2/none" -o "Dir::State::extended_states=$2/none" \
        -o "Dir::Cache::archives=$2" --download-only satisfy "$3" >/dev/null
}

# Does in the current folder what the scripts of unpacked packages would have done.
finish_root() {
    local name
    ln -sf dash usr/bin/sh
    for name in {iptables,ip6tables}{,-save,-restore}; do
        ln -sf xtables-nft-multi "usr/sbin/$name"
    done
    echo 'root:x:0:0:root:/root:/bin/sh' >etc/passwd
    echo 'root:x:0:' >etc/group
    echo 'hosts: files dns' >etc/nsswitch.conf
}

# Creates in the current folder what packages expect to be unpacked into.
begin_root() {
    local folder
    mkdir -p usr/{bin,sbin,lib,lib64} dev etc proc root run sys tmp var/lib/dpkg
    for folder in bin sbin lib lib64; do ln -s "usr/$folder" "$folder"; done
    ln -s ../run var/run
    chmod 1777 tmp
}

# module_files ROOT RELEASE MODULE...: prints the files of these kernel modules and their dependencies, in load order.
module_files() {
    modprobe -d "$1" -S "$2" --show-depends -a "${@:3}" | awk '$1 == "insmod" && !seen[$2]++ { print $2 }'
}

# copy_modules ROOT RELEASE MODULE...: copies those files into ./modules, and their load order into modules/order.
copy_modules() {
    local file
    module_files "$@" | while read -r file; do
        cp "$file" modules/
        basename "$file" >>modules/order
    done
}

# unpack_package FILE [TAR-OPTION...]: into the current folder.
unpack_package() { dpkg-deb --fsys-tarfile "$1" | tar -xp --keep-directory-symlink --no-same-owner "${@:2}"; }
