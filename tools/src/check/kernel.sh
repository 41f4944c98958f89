# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: leaves out the classes that need a feature which this machine's kernel lacks.

# of_kernel_feature NAME KEYWORD: prints the rest of its lines with this keyword in `kernel-features`.
of_kernel_feature() {
    awk -v "wanted=$1" -v "keyword=$2" '
        $1 == "feature" { feature = $2 }
        feature == wanted && $1 == keyword { sub(/^[a-z]+ +/, ""); print }' "$top/tools/src/check/kernel-features"
}

# kernel_has NAME: runs its probe in a network namespace of its own.
kernel_has() {
    PATH=$work:$PATH unshare --net sh -ec "$(of_kernel_feature "$1" probe)" >/dev/null 2>&1 </dev/null
}

omit_what_the_kernel_lacks() {
    local feature
    unshare --net sh -ec 'ip link add name br type bridge; ip link add type veth; ip tuntap add mode tap' \
        || die "needs network namespaces, bridges, veth pairs and /dev/net/tun; a container must be privileged"
    gcc -O2 -o "$work/probe" "$top/tools/src/check/probe.c"
    : >"$work/unsupported"
    while read -r feature; do
        ! kernel_has "$feature" || continue
        grep -Ef <(of_kernel_feature "$feature" needs | tr -s ' ' '\n' | sed 's#^#/#') "$work/selected" \
            | tee -a "$work/unsupported" | simple_names | sed "s/\$/: the kernel lacks $feature/" >>"$work/omitted"
        say "the kernel lacks $feature: the summary names the classes that are omitted"
    done < <(sed -n 's/^feature //p' "$top/tools/src/check/kernel-features")
    sort -u "$work/unsupported" | comm -23 "$work/selected" - >"$work/supported"
    mv "$work/supported" "$work/selected"
    exclude_unselected
}
