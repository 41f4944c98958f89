# shellcheck shell=bash disable=SC2154 # variables are set by the reader
# Part of stage: which distributions a package excludes by the glibc that it needs, and how to build for them.

# Widely used distributions, each after the version of its glibc.
DISTRIBUTIONS='2.31 Debian 11
2.34 RHEL 9
2.34 Amazon Linux 2023
2.35 Ubuntu 22.04
2.36 Debian 12
2.39 Ubuntu 24.04
2.39 RHEL 10
2.41 Debian 13'

# excluded_by GLIBC: prints the distributions with an older one, on one line.
excluded_by() {
    local its name list=''
    while read -r its name; do
        [ "${its#2.}" -ge "${1#2.}" ] || list+=", $name"
    done <<<"$DISTRIBUTIONS"
    echo "${list#, }"
}

# glibc_of_jdk HOME: what a runtime that is linked from this JDK needs.
glibc_of_jdk() { glibc_needed_by "$1"/{bin/java,lib/{server/libjvm,libjava,libjli,libnet,libnio}.so}; }

# describe_glibc PACKAGE-GLIBC RUNTIME-GLIBC BUILD-COMMAND
describe_glibc() {
    local excluded steps='' command=$3 subject="the $architecture packages need glibc $1"
    excluded=$(excluded_by "$1")
    if [ -z "$excluded" ]; then
        echo "$subject, which excludes no current distribution"
        return
    fi
    echo "warning: $subject, so they do not run on $excluded"
    # libsodium is the only other file that a build may compile against this machine's glibc.
    if [ -n "$(excluded_by "$(glibc_needed_by "$home/libexec/$machine"/libsodium.so.*)")" ]; then
        steps='install micromamba (https://mamba.readthedocs.io)'
    fi
    if [ -n "$(excluded_by "$2")" ]; then
        local variable=WEAVED_JDK_${architecture^^}
        if [ "$architecture" = amd64 ] && [ -z "${!variable:-}" ] && ! command -v micromamba >/dev/null; then
            steps='install micromamba (https://mamba.readthedocs.io)'
        else
            steps+="${steps:+, }unpack Temurin's JDK $JDK_FEATURE_MIN for Linux ${machine/x86_64/x64}"
            steps+=" (https://adoptium.net/temurin/releases)"
            command="$variable=/path/to/jdk $command"
        fi
    fi
    [ -z "$steps" ] || echo "to build for these, $steps and run: $command"
}
