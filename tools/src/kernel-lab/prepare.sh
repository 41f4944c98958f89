# Read by tools/kernel-lab: fetches a kernel and makes what the lab boots from. `cache` is
# set by the reader, with say, die and apt_install of tools/setup.sh, and tools/src/debian.sh.

# What the root is made of, loaded before there is one; a process needs the last one only.
ROOT_MODULES=(virtio_pci virtio_console virtio-rng 9pnet_virtio 9p overlay)
# The folders of modules that are of use in here; the rest is left out, for it is most.
KEPT_MODULES='arch crypto lib net drivers/net/*.ko* drivers/net/bonding drivers/net/ipvlan
    drivers/net/team drivers/net/vxlan drivers/net/wireguard drivers/virtio drivers/block
    drivers/char drivers/ptp drivers/vhost fs/9p fs/ext4 fs/fscache fs/fuse fs/jbd2 fs/mbcache.ko**
    fs/netfs fs/overlayfs drivers/net/ethernet/intel/igb drivers/dca drivers/i2c/algos drivers/pps'
# A fixed build of the oldest supported kernel: later 5.10 builds have a more lenient BPF verifier.
OLDEST_IMAGE=linux-image-5.10.0-30-amd64
# Its verifier processes the most instructions for the endpoint programs.
LONGTERM_IMAGE=linux-image-6.18.15+deb13-amd64
# Programs that the lab has and the machine need not.
LAB_PACKAGES=(openvswitch-switch nftables bpftool)

# Sets `emulator` to a QEMU that emulates igb, as 8.0 and later do. On Debian 12 that is a backport,
# which is unpacked into the cache.
find_emulator_with_igb() {
    local qemu=$cache/qemu stage
    ! grep -q '"igb"' <<<"$(qemu-system-x86_64 -device help)" || return 0
    if [ ! -d "$qemu" ]; then
        say "downloading a QEMU that emulates igb"
        stage=$(mktemp -d "$cache/qemu.XXXXXX")
        use_debian amd64 bookworm-backports
        (cd "$stage" && debian_apt apt-get download qemu-system-{x86,common,data} seabios) \
            || die "cannot download QEMU: install version 8.0 or later"
        unpack_packages "$stage"
        mv "$stage/root" "$qemu"
        rm -rf "$stage"
    fi
    touch "$qemu"
    # shellcheck disable=SC2034 # tools/kernel-lab runs it
    emulator=("$qemu/usr/bin/qemu-system-x86_64" -L "$qemu/usr/share/qemu" -L "$qemu/usr/share/seabios")
}

# fetch_kernel_package SUITE FOLDER: leaves the package of the kernel's image in the folder.
fetch_kernel_package() {
    local suite=$1 folder=$2 name parts
    case $suite in
        stable) use_debian amd64 bookworm bookworm-security ;;
        process) use_debian amd64 bookworm ;;
        oldest) use_debian amd64 bullseye ;;
        backports) use_debian amd64 bookworm-backports ;;
        longterm | zero-copy) use_debian amd64 trixie-backports ;;
    esac
    if [ "$suite" = process ]; then
        (cd "$folder" && debian_apt apt-get download user-mode-linux) || die "cannot download the kernel"
        return
    fi
    if [ "$suite" = oldest ]; then
        name=$OLDEST_IMAGE
    elif [ "$suite" = longterm ]; then
        name=$LONGTERM_IMAGE
    else
        (cd "$folder" && debian_apt apt-get download linux-image-amd64) || die "cannot download the kernel"
        name=$(dpkg-deb -f "$folder"/linux-image-amd64_*.deb Depends | grep -oE 'linux-image-[0-9][^ ,]*')
        rm "$folder"/linux-image-amd64_*.deb
    fi
    say "downloading $name"
    # Recent kernels are split into several packages.
    mapfile -t parts < <(debian_apt apt-cache depends "$name" \
        | grep -oP 'Depends: \Klinux-(base|binary|modules)-[0-9].*')
    (cd "$folder" && debian_apt apt-get download "$name" "${parts[@]}") || die "cannot download $name"
}

# Unpacks FOLDER/*.deb into FOLDER/root, with /lib and the like where Debian has them since 12.
unpack_packages() {
    local folder=$1 package part
    for package in "$folder"/*.deb; do
        dpkg-deb -x "$package" "$folder/root"
    done
    for part in bin sbin lib lib64; do
        [ -d "$folder/root/$part" ] || continue
        mkdir -p "$folder/root/usr/$part"
        cp -a "$folder/root/$part/." "$folder/root/usr/$part/"
        rm -rf "${folder:?}/root/$part"
    done
}

# keep_modules ROOT RELEASE: leaves what KEPT_MODULES names, unpacked, and its index.
keep_modules() {
    local all=$1/usr/lib/modules/$2 part
    mv "$all/kernel" "$all/every"
    # shellcheck disable=SC2086 # names with patterns
    for part in $(cd "$all/every" && echo $KEPT_MODULES); do
        [ -e "$all/every/$part" ] || continue
        mkdir -p "$all/kernel/$(dirname "$part")"
        mv "$all/every/$part" "$all/kernel/$part"
    done
    rm -rf "$all/every"
    find "$all/kernel" -name '*.ko.xz' -exec xz -d {} +
    sed -i 's/\.ko\.xz$/.ko/' "$all/modules.order"
    depmod -b "$1/usr" "$2"
}

# A processor in software takes seconds to unpack a kernel: this one is unpacked before. Where the
# format is another one, the kernel is used as it is.
unpack_kernel() {
    local from=$1 to=$2 setup offset length format
    setup=$(od -An -tu1 -j497 -N1 "$from")
    offset=$(od -An -tu4 -j584 -N4 "$from")
    length=$(od -An -tu4 -j588 -N4 "$from")
    for format in xz zstd; do
        dd if="$from" iflag=skip_bytes,count_bytes bs=64K status=none \
            skip=$(((setup + 1) * 512 + offset)) count=$((length - 4)) \
            | $format -dc >"$to" 2>/dev/null && return
    done
    cp "$from" "$to"
}

make_initramfs() {
    local root=$1 release=$2 to=$3 stage
    stage=$(mktemp -d "$cache/initramfs.XXXXXX")
    (
        cd "$stage"
        mkdir bin modules proc sys dev host share additions written new
        cp "$(command -v busybox)" bin/busybox
        cp "$top/tools/src/kernel-lab/init" init
        chmod 755 init
        [ "$suite" != process ] || ROOT_MODULES=(overlay)
        copy_modules "$root/usr" "$release" "${ROOT_MODULES[@]}"
        find . | busybox cpio -o -H newc 2>/dev/null
    ) >"$to"
    rm -rf "$stage"
}

# prepare_kernel SUITE FOLDER: makes FOLDER with vmlinux, initramfs, root and release.
prepare_kernel() {
    local suite=$1 folder=$2 stage release
    stage=$(mktemp -d "$cache/kernel.XXXXXX")
    fetch_kernel_package "$suite" "$stage"
    say "unpacking it"
    [ "$(id -u)" != 0 ] || apt-get -qq update >/dev/null 2>&1 || true
    apt-get -s install --no-install-recommends "${LAB_PACKAGES[@]}" | awk '/^Inst/ {print $2}' \
        | (cd "$stage" && xargs apt-get -qq -o APT::Sandbox::User=root download) \
        || die "cannot download ${LAB_PACKAGES[*]}"
    unpack_packages "$stage"
    if [ "$suite" = process ]; then
        mv "$stage/root/usr/lib/uml/modules" "$stage/root/usr/lib/"
    fi
    release=$(ls "$stage/root/usr/lib/modules")
    keep_modules "$stage/root" "$release"
    if [ "$suite" = process ]; then
        mv "$stage/root/usr/bin/linux.uml" "$stage/vmlinux"
    else
        unpack_kernel "$(find "$stage/root" -name 'vmlinuz*' -type f -size +1M -print -quit)" "$stage/vmlinux"
    fi
    rm -rf "$stage/root/boot" "$stage/root/usr/share/doc" "$stage/root/etc/init.d"
    make_initramfs "$stage/root" "$release" "$stage/initramfs"
    rm "$stage"/*.deb
    echo "$release" >"$stage/release"
    rm -rf "$folder"
    mv "$stage" "$folder"
}
