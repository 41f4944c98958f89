# shellcheck shell=bash disable=SC2154 # variables are set by the reader
# Part of stage: checks the machine code of a package.

# The field e_machine of ELF headers.
declare -A ELF_MACHINES=([x86_64]=62 [aarch64]=183)

# require_native_files LIBEXEC: the distribution may lack these, a package may not.
require_native_files() {
    local name
    for name in weave-cni weave-netavark weavewait weave-status; do
        [ -s "$1/$machine/$name" ] \
            || die "no $name for $architecture: install $machine-linux-gnu-gcc (Debian: gcc-${machine/_/-}-linux-gnu)"
    done
    compgen -G "$1/$machine/libsodium.so.*" >/dev/null \
        || die "no libsodium for $architecture: see the warning of fetch-libsodium, and build without mvn -o"
}

# unpack_libraries ROOT FOLDER: extracts the native libraries of the jars below ROOT.
unpack_libraries() (
    mkdir -p "$2"
    cd "$2" || exit
    find "$1" -name '*.jar' | while read -r jar; do
        # A jar's list of names is not compressed, and grep is faster than a JVM.
        LC_ALL=C grep -qaP '[\w-]{4}\.so(?![a-z])' "$jar" || continue
        "$jdk/bin/jar" -tf "$jar" | sed -n '/\.so[.0-9]*$/p' | xargs -r "$jdk/bin/jar" -xf "$jar"
    done
)

# Prints the ELF files below the folders.
elf_files() {
    local file magic
    find "$@" -type f | while read -r file; do
        LC_ALL=C read -rn 4 -d '' magic <"$file" || true
        [ "$magic" != $'\177ELF' ] || echo "$file"
    done
}

# check_machine_code ROOT SCRATCH-FOLDER: fails on an ELF file of another architecture. Prints the newest
# version of glibc that one asks for, which is the oldest that a host may have.
check_machine_code() {
    local binaries file
    unpack_libraries "$1" "$2" || die "cannot read the jars in $1"
    mapfile -t binaries < <(elf_files "$1" "$2")
    for file in "${binaries[@]}"; do
        [ $(($(od -An -tu2 -j18 -N2 "$file"))) = "${ELF_MACHINES[$machine]}" ] \
            || die "$file is not for $architecture"
    done
    glibc_needed_by "${binaries[@]}"
}

# glibc_needed_by FILE...: prints the newest version of glibc that these ELF files ask for. Packed relocations
# have a version name without a number.
glibc_needed_by() {
    LC_ALL=C grep -haoP 'GLIBC_\K(2\.\d+|ABI_DT_RELR)' "$@" | sed 's/ABI_DT_RELR/2.36/' | sort -uV | tail -n 1
}
