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

# unpack_libraries JARS FOLDER: extracts the native libraries of the jars in a folder.
unpack_libraries() (
    mkdir -p "$2"
    cd "$2"
    for jar in "$1"/*.jar; do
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

# require_machine FILE...
require_machine() {
    local file
    for file; do
        [ $(($(od -An -tu2 -j18 -N2 "$file"))) = "${ELF_MACHINES[$machine]}" ] \
            || die "$file is not for $architecture"
    done
}

# Prints the newest version of glibc that the files ask for, which is the oldest that a host may have.
libc_minimum() { grep -haoP 'GLIBC_\K2\.\d+' "$@" | sort -uV | tail -n 1; }
