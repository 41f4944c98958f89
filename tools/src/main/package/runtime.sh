# shellcheck shell=bash disable=SC2154 # variables are set by the reader
# Part of stage: the package's Java runtime.

# java.sql is what Bouncy Castle's module asks for, in weave-bench. Debian's JDK has 700 MB of symbols
# beside its libraries.
JLINK_OPTIONS=(--no-header-files --no-man-pages --strip-java-debug-attributes '--exclude-files=**.debuginfo'
    --add-modules 'java.base,java.logging,java.management,java.naming,java.sql,jdk.management,jdk.unsupported')
# The files of those modules that are not in lib/modules.
MODULE_FILES=(bin/{java,keytool} conf/{security,logging.properties,net.properties,jaxp.properties}
    lib/{classlist,jexec,jrt-fs.jar,jspawnhelper,jvm.cfg,security,tzdb.dat,server/libjvm.so}
    lib/lib{java,jimage,jli,jsig,management,management_ext,net,nio,simdsort,syslookup,verify,zip}.so)
# conda-forge's JDK for amd64, which needs only glibc 2.17: version, build, and the SHA-256 of its archive.
CONDA_JDK=(25.0.2 h1602c4f_26 703aa71462f1b7b8804e1ba6f2663073c47808c693e8a912eb0ce3191ebe90fb)
# What runs a program of the package's architecture; empty for this machine's.
emulator=()

# Strips the libraries and programs of a runtime, or libsodium, below a folder.
strip_files() {
    local strip=strip
    [ "$is_native" = yes ] || strip=$machine-linux-gnu-strip
    ! command -v "$strip" >/dev/null || find "$1" \( -name '*.so' -o -name '*.so.*' -o -path "$1/bin/*" \
        -o -name 'j*exec' -o -name jspawnhelper \) -type f -exec "$strip" --strip-unneeded {} +
}

# make_runtime FOLDER: from the JDK that the user names, or else the first that excludes no distribution: the
# build's, another installed one, or conda-forge's. The last resort is the build's, or for the other
# architecture Debian 13's.
make_runtime() {
    local variable=WEAVED_JDK_${architecture^^} chosen
    chosen=${!variable:-$(find_portable_jdk)}
    if [ -z "$chosen" ] && [ "$architecture" = amd64 ] && has_conda_jdk; then
        cached_runtime "$1" "conda-forge's JDK ${CONDA_JDK[0]}" "${CONDA_JDK[*]}" link_from_conda_forge
    elif [ "$is_native" = yes ]; then
        [ "${chosen:-$jdk}" = "$jdk" ] || say "linking a runtime for $architecture from $chosen"
        link_runtime "${chosen:-$jdk}" "$1"
    elif [ -n "$chosen" ]; then
        cached_runtime "$1" "$chosen" "$(cat "$chosen"/{release,lib/server/libjvm.so} | cksum)" \
            link_from_folder "$chosen"
    else
        use_debian "$architecture" "${DEBIAN_13[@]}"
        chosen=$(debian_apt apt-cache show --no-all-versions "$JDK_PACKAGE" | sed -n 's/^Version: //p')
        [ -n "$chosen" ] || die "$DEBIAN_MIRROR has no $JDK_PACKAGE for $architecture"
        cached_runtime "$1" "Debian's $JDK_PACKAGE $chosen" "$jdk" link_from_debian
    fi
}

# Prints an installed JDK for the package's architecture that excludes no distribution, if there is one.
find_portable_jdk() {
    local candidate
    while read -r candidate; do
        if is_jdk "$candidate" "$architecture" && [ -f "$candidate/lib/server/libjvm.so" ] \
            && [ -z "$(excluded_by "$(glibc_of_jdk "$candidate")")" ]; then
            echo "$candidate"
            return
        fi
    done < <(echo "$jdk"; installed_jdks)
}

# Sets conda_archive, which it downloads into the cache once. Fails if that is not possible.
has_conda_jdk() {
    local name=openjdk-${CONDA_JDK[0]}-${CONDA_JDK[1]}.conda
    conda_archive=$CACHE/$name
    command -v micromamba >/dev/null || return 1
    [ -f "$conda_archive" ] || (
        say "downloading JDK ${CONDA_JDK[0]} from conda-forge, for distributions with an older glibc"
        mkdir -p "$CACHE" && download=$(mktemp -d "$CACHE/openjdk.XXXXXX") || exit
        trap 'rm -rf "$download"' EXIT
        download_from_conda_forge "$download" linux-64 "openjdk=${CONDA_JDK[0]}=${CONDA_JDK[1]}" \
            && mv "$(find "$download/packages" -name "$name" -print -quit)" "$conda_archive"
    ) || { say "warning: micromamba could not download that JDK; building without it" >&2; return 1; }
}

# cached_runtime FOLDER SOURCE KEY COMMAND...: the command runs in an empty folder, and leaves ./runtime. That is
# cached until the source or the key changes.
cached_runtime() {
    local cached folder=$CACHE/runtime-$architecture
    cached=$folder/$({ echo "$2" "$3"; cat "$source/runtime.sh"; } | sha1sum | cut -c1-8)
    say "the runtime for $architecture is from $2"
    mkdir -p "$CACHE"
    (
        flock 9
        if [ ! -d "$cached" ]; then
            rm -rf "$folder"
            mkdir -p "$cached.new"
            cd "$cached.new" || exit
            "${@:4}"
            mv runtime "$cached"
            rm -rf "$cached.new"
        fi
        cp -a "$cached" "$1"
    ) 9>"$folder.lock"
}

link_from_conda_forge() {
    sha256sum --check --status <<<"${CONDA_JDK[2]}  $conda_archive" \
        || die "$conda_archive does not have the pinned SHA-256 ${CONDA_JDK[2]}: remove it and build again"
    # An installation would write its own path into lib/modules.
    MAMBA_ROOT_PREFIX=$PWD/mamba micromamba package extract "$conda_archive" "$PWD/conda" >/dev/null
    sed -i 's/^IMPLEMENTOR=.*/IMPLEMENTOR="conda-forge"/' conda/lib/jvm/release
    link_from_folder "$PWD/conda/lib/jvm"
}

# link_from_folder JDK
link_from_folder() {
    if [ "$is_native" = no ]; then
        use_debian "$architecture" "${DEBIAN_13[@]}"
        prepare_emulator
    fi
    link_runtime "$1" runtime
}

link_from_debian() {
    local link target its_jdk=$PWD/root/usr/lib/jvm/java-$JDK_FEATURE_MIN-openjdk-$architecture
    prepare_emulator "$JDK_PACKAGE" "${JDK_PACKAGE/-jdk-/-jre-}"
    # Its configuration is linked to /etc.
    find "$its_jdk" -lname '/etc/*' -printf '%l\n%p\n' | while read -r target && read -r link; do
        ln -sf "$PWD/root$target" "$link"
    done
    link_runtime "$its_jdk" runtime
}

# prepare_emulator [PACKAGE...]: unpacks them and a JDK's libraries from Debian into ./root. Sets `emulator`.
prepare_emulator() {
    command -v "qemu-$machine-static" >/dev/null \
        || die "no qemu-$machine-static, which a package for $architecture needs: install qemu-user-static"
    debian_apt apt-get download "$@" libc6 libgcc-s1 libstdc++6 zlib1g \
        || die "cannot download Debian's packages for $architecture from $DEBIAN_MIRROR"
    mkdir root
    (
        cd root || exit
        begin_root
        for deb in ../*.deb; do unpack_package "$deb"; done
    )
    emulator=("qemu-$machine-static" -L "$PWD/root")
}

# jdk_tool JDK NAME ARGUMENT...
jdk_tool() { "${emulator[@]}" "$1/bin/$2" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC "${@:3}"; }

# link_runtime JDK FOLDER
link_runtime() {
    local said options=(--output "$2" "${JLINK_OPTIONS[@]}")
    # Emulation is slow, but a jlink accepts only the modules of its own build.
    if [ "$is_native" = yes ] || [ ! -d "$1/jmods" ] \
        || ! "$jdk/bin/jlink" --module-path "$1/jmods" "${options[@]}" >/dev/null 2>&1; then
        [ "$is_native" = yes ] || say "emulating that JDK's jlink, which takes minutes"
        rm -rf "$2"
        said=$(jdk_tool "$1" jlink -J-Duser.language=en --help 2>&1) \
            || die "the JDK in $1 does not run here: $(tail -n 1 <<<"$said")"
        if [ -d "$1/jmods" ] || [[ $said = *'run-time image enabled'* ]]; then
            jdk_tool "$1" jlink "${options[@]}"
        else
            link_without_jmods "$1" "$2"
        fi
    fi
    sed -i '/^IMPLEMENTOR=/d' "$2/release"
    echo "IMPLEMENTOR=\"$(jdk_property "$1" IMPLEMENTOR)\"" >>"$2/release"
    strip_files "$2"
    # Training a start cache needs a real CPU. The JDK's default CDS archive is the next best thing.
    [ "$is_native" = yes ] || said=$("${emulator[@]}" "$2/bin/java" -Xshare:dump 2>&1) \
        || die "the runtime for $architecture does not run under qemu: $(tail -n 3 <<<"$said")"
}

# link_without_jmods JDK FOLDER: for a JDK such as conda-forge's, whose jlink has nothing to link from. Links its
# extracted classes, and copies the other files.
link_without_jmods() {
    local name classes=$2.classes
    jdk_tool "$1" jimage extract --dir "$classes" --include 'regex:/(java\..*|jdk\.(management|unsupported))/.*' \
        "$1/lib/modules"
    # jlink generates these again.
    find "$classes/java.base" \( -name 'SystemModules[$]*' -o -name 'BoundMethodHandle[$]Species_*' \) \
        ! -name '*Species_L.class' -delete
    # This attribute has the hashes of the missing jmods. Under an unknown name of the same length, it is ignored.
    LC_ALL=C sed -i 's/ModuleHashes/UnusedHashes/' "$classes/java.base/module-info.class"
    jdk_tool "$1" jlink --module-path "$classes" --output "$2" "${JLINK_OPTIONS[@]}"
    rm -r "$classes"
    for name in "${MODULE_FILES[@]}" $(jdk_property "$2" MODULES | sed 's,[^ ]\+,legal/&,g'); do
        # Only x86-64 has this library.
        [ "$name" != lib/libsimdsort.so ] || [ -e "$1/$name" ] || continue
        mkdir -p "$2/${name%/*}"
        cp -rLT "$1/$name" "$2/$name"
    done
}
