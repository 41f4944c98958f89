# shellcheck shell=bash disable=SC2154 # variables are set by the reader
# Part of stage: the package's Java runtime.

# java.sql is what Bouncy Castle's module asks for, in weave-bench. Debian's JDK has 700 MB of symbols
# beside its libraries.
JLINK_OPTIONS=(--no-header-files --no-man-pages --strip-java-debug-attributes '--exclude-files=**.debuginfo'
    --add-modules 'java.base,java.logging,java.management,java.naming,java.sql,jdk.management,jdk.unsupported')

# Strips the libraries and programs of a runtime, or libsodium, below a folder.
strip_files() {
    local strip=strip
    [ "$is_native" = yes ] || strip=$machine-linux-gnu-strip
    ! command -v "$strip" >/dev/null || find "$1" \( -name '*.so' -o -name '*.so.*' -o -path "$1/bin/*" \
        -o -name 'j*exec' -o -name jspawnhelper \) -type f -exec "$strip" --strip-unneeded {} +
}

# link_native_runtime FOLDER: from the JDK of the build.
link_native_runtime() {
    "$jdk/bin/jlink" --output "$1" "${JLINK_OPTIONS[@]}"
    strip_files "$1"
}

# link_foreign_runtime FOLDER: from Debian 13's JDK for the package's architecture. The result is cached until
# Debian updates that JDK.
link_foreign_runtime() {
    local its_version cached folder=$CACHE/runtime-$architecture
    command -v "qemu-$machine-static" >/dev/null \
        || die "no qemu-$machine-static, which a package for $architecture needs: install qemu-user-static"
    use_debian "$architecture" "${DEBIAN_13[@]}"
    its_version=$(debian_apt apt-cache show --no-all-versions "$JDK_PACKAGE" | sed -n 's/^Version: //p')
    [ -n "$its_version" ] || die "$DEBIAN_MIRROR has no $JDK_PACKAGE for $architecture"
    cached=$folder/$({ echo "$its_version" "$jdk"; cat "$source/runtime.sh"; } | sha1sum | cut -c1-8)
    mkdir -p "$CACHE"
    (
        flock 9
        if [ ! -d "$cached" ]; then
            say "linking a runtime from Debian's $JDK_PACKAGE $its_version for $architecture"
            rm -rf "$folder"
            link_from_debian "$cached.new"
            mv "$cached.new/runtime" "$cached"
            rm -rf "$cached.new"
        fi
        cp -a "$cached" "$1"
    ) 9>"$folder.lock"
}

# link_from_debian FOLDER: leaves FOLDER/runtime.
link_from_debian() (
    mkdir -p "$1/root"
    cd "$1" || exit
    debian_apt apt-get download "$JDK_PACKAGE" "${JDK_PACKAGE/-jdk-/-jre-}" libc6 libgcc-s1 libstdc++6 zlib1g \
        || die "cannot download $JDK_PACKAGE for $architecture"
    cd root || exit
    begin_root
    for deb in ../*.deb; do unpack_package "$deb"; done
    cd .. || exit
    its_jdk=$1/root/usr/lib/jvm/java-$JDK_FEATURE_MIN-openjdk-$architecture
    emulated=("qemu-$machine-static" -L "$1/root")
    options=(--module-path "$its_jdk/jmods" --output runtime "${JLINK_OPTIONS[@]}")
    if ! "$jdk/bin/jlink" "${options[@]}"; then
        say "this JDK's jlink rejects those modules: emulating Debian's, which takes minutes"
        rm -rf runtime
        # Its configuration is linked to /etc.
        find "$its_jdk" -lname '/etc/*' -printf '%l\n%p\n' | while read -r target && read -r link; do
            ln -sf "$1/root$target" "$link"
        done
        "${emulated[@]}" "$its_jdk/bin/jlink" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC "${options[@]}"
    fi
    strip_files runtime
    # Training a start cache needs a real CPU. The JDK's default CDS archive is the next best thing.
    "${emulated[@]}" runtime/bin/java -Xshare:dump >dump.log 2>&1 \
        || die "the runtime for $architecture does not run under qemu: $(tail -n 3 dump.log)"
)
