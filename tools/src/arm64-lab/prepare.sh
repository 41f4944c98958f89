# shellcheck shell=bash disable=SC2153,SC2154 # variables are set by the reader
# Part of tools/arm64-lab: downloads the guest's root file system and kernels.

# What the package and the scenario need. There is no JDK: the package must bring its own.
GUEST_PACKAGES='base-files, bash, dash, coreutils, diffutils, findutils, grep, sed, gzip, tar, mawk, dpkg, util-linux,
    mount, libc-bin, init-system-helpers, perl-base, busybox-static, iputils-ping, containerd, runc,
    zlib1g, libstdc++6, iptables, iproute2, kmod, passwd, libssl3t64'
declare -A KERNEL_PACKAGES=([4k]=linux-image-arm64 [16k]=linux-image-arm64-16k)
# Loaded by the initramfs.
ROOT_MODULES=(virtio_pci virtio-rng 9pnet_virtio 9p overlay)

# prepare_guest PAGES: sets `guest`, a folder with root, and PAGES/{vmlinuz,initramfs,usr/lib/modules}.
prepare_guest() {
    local cache=$CACHE/arm64-lab
    guest=$cache/$(cat "$top"/tools/src/arm64-lab/{init,prepare.sh} | sha1sum | cut -c1-8)
    mkdir -p "$guest"
    touch "$guest"
    (
        flock 9
        find "$cache" -mindepth 1 -maxdepth 1 -mtime +30 -exec rm -rf {} +
        [ ! -d "$guest/$1" ] || exit 0
        use_debian arm64 "${DEBIAN_13[@]}"
        [ -d "$guest/root" ] || prepare_root "$guest/root"
        prepare_kernel "$guest/$1" "${KERNEL_PACKAGES[$1]}"
    ) 9>"$cache.lock"
}

# The packages' scripts cannot run here. They are recorded as installed, so that dpkg checks weaved's Depends.
prepare_root() (
    say "downloading Debian 13 for arm64"
    rm -rf "$1.new"
    download_with_dependencies debian_apt "$1.new/debs" "${GUEST_PACKAGES//$'\n'/}" || die "cannot download it"
    cd "$1.new" || exit
    begin_root
    mkdir -p var/lib/dpkg/info usr/lib/modules
    echo 1 >var/lib/dpkg/info/format
    for deb in debs/*.deb; do
        unpack_package "$deb" --exclude=./usr/share/{doc,info,locale,man}
        printf '%s\nStatus: install ok installed\n\n' "$(dpkg-deb -f "$deb")" >>var/lib/dpkg/status
        name=${deb#debs/}
        touch "var/lib/dpkg/info/${name%%_*}"{,:arm64}.list
    done
    rm -r debs
    finish_root
    ln -s mawk usr/bin/awk
    echo '127.0.0.1 localhost' >etc/hosts
    touch etc/resolv.conf
    mv "$1.new" "$1"
)

# prepare_kernel FOLDER META-PACKAGE
prepare_kernel() (
    name=$(debian_apt apt-cache depends "$2" | grep -oP 'Depends: \Klinux-image-[0-9].*')
    say "downloading $name"
    rm -rf "$1.new"
    mkdir -p "$1.new"/stage/{bin,modules}
    cd "$1.new" || exit
    debian_apt apt-get download "$name" || die "cannot download $name"
    unpack_package ./*.deb --wildcards './boot/vmlinuz*' '*/modules.*' '*/kernel/drivers/net/'{veth,tun,dummy}'.ko*' \
        '*/kernel/'{arch,crypto,lib,net,fs/{9p,netfs,overlayfs},drivers/{virtio,char/hw_random,net/vxlan}}'/*'
    mv boot/vmlinuz* vmlinuz
    rm -r boot ./*.deb
    release=$(ls usr/lib/modules)
    ln -s usr/lib lib
    PATH=$PATH:/sbin:/usr/sbin
    depmod -b . "$release" 2>/dev/null
    module_files . "$release" "${ROOT_MODULES[@]}" | nl -v 10 \
        | while read -r order file; do xz -dc "$file" >"stage/modules/$order.ko"; done
    cp "$guest/root/usr/bin/busybox" stage/bin/
    install -m 755 "$top/tools/src/arm64-lab/init" stage/
    (cd stage && find . | busybox cpio -o -H newc 2>/dev/null) >initramfs
    rm -r stage
    mv "$1.new" "$1"
)
