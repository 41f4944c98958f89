# Read by the other programs of this folder: what they need beyond bash, and how it gets there.
# `program` and `top` (the top folder of the repository) are set by the reader.

# What is installed when it is missing: a command, file or library, its package, and who wants it; the
# one list. See `set_up`.
NEEDED='
git                             git                 clone releases tests
mvn                             maven               build
gcc                             gcc                 build tests lint
/usr/include/string.h           libc6-dev           build tests lint
make                            make                build
/usr/include/linux/if_tun.h     linux-libc-dev      tests lint
libsodium.so.                   libsodium23         tests
libcrypto.so.3                  libssl3             tests
shellcheck                      shellcheck          lint
luacheck                        lua-check           lint
npm                             npm                 build tests lint
strip                           binutils            package
flock                           util-linux          quick hosts
ip                              iproute2            package quick hosts demo cluster
mount                           mount               package quick hosts demo cluster
ping                            iputils-ping        quick hosts demo
arping                          iputils-arping      quick hosts demo
iperf3                          iperf3              hosts demo
tcpdump                         tcpdump             quick hosts demo
tshark                          tshark              hosts
curl                            curl                build hosts demo
iptables                        iptables            quick hosts demo cluster
nft                             nftables            quick hosts cluster
ipset                           ipset               quick hosts
conntrack                       conntrack           hosts cluster
openssl                         openssl             quick hosts cluster
dockerd                         docker.io           hosts
docker                          docker-cli          docker-client
docker-compose                  docker-compose      hosts
/usr/bin/containerd             containerd          cluster
podman                          podman              hosts
aarch64-linux-gnu-gcc           gcc-aarch64-linux-gnu quick hosts for-arm64
/usr/aarch64-linux-gnu/include/string.h libc6-dev-arm64-cross quick hosts for-arm64
qemu-aarch64-static             qemu-user-static    quick hosts for-arm64
x86_64-linux-gnu-gcc            gcc-x86-64-linux-gnu for-amd64
/usr/x86_64-linux-gnu/include/string.h libc6-dev-amd64-cross for-amd64
qemu-x86_64-static              qemu-user-static    for-amd64
/usr/share/keyrings/debian-archive-keyring.gpg debian-archive-keyring for-arm64 for-amd64 guest
rpmbuild                        rpm                 rpm releases hosts
busybox                         busybox-static      hosts lab cluster guest
dig                             bind9-dnsutils      quick hosts
/usr/lib/cni/portmap            containernetworking-plugins quick hosts cluster
dnsmasq                         dnsmasq-base        hosts
musl-gcc                        musl-tools          quick hosts
ethtool                         ethtool             quick hosts
sockperf                        sockperf            soak
pgrep                           procps              tests hosts releases cluster
chromium                        chromium            hosts
chromedriver                    chromium-driver     hosts
/lib/systemd/systemd            systemd             hosts
dbus-daemon                     dbus-daemon         hosts lab
skopeo                          skopeo              push
jq                              jq                  logins
pass                            pass                push-tests
mmdebstrap                      mmdebstrap          releases
lintian                         lintian             releases
qemu-system-x86_64              qemu-system-x86     lab
qemu-system-aarch64             qemu-system-arm     guest
depmod                          kmod                quick hosts lab guest
setpriv                         util-linux          hosts lab
xz                              xz-utils            lab guest
zstd                            zstd                lab
mkfs.ext4                       e2fsprogs           lab
'
# Programs whose name another package uses too, with other options: the command, an argument, and a
# pattern that only the right one then prints.
IDENTITIES='
arping      -V          iputils
ping        -V          iputils
ip          -V          iproute2
docker      --version   ^Docker
strip       --version   ^GNU
depmod      --version   ^kmod
xz          --version   XZ Utils
pgrep       --version   procps
mount       --version   util-linux
flock       --version   util-linux
setpriv     --version   util-linux
'
CACHE=${XDG_CACHE_HOME:-${HOME:-/root}/.cache}/weaved
UNPACKED_PROGRAMS=$CACHE/programs
JDK_FEATURE_MIN=25
JDK_PACKAGE=openjdk-25-jdk-headless
JDK_FOLDERS=(/usr/lib/jvm /opt)
# For the tests of the netavark plugin: Debian 12's Podman is too old for plugins. NetavarkIT reads these.
PODMAN_VERSION=5.8.2
NETAVARK_VERSION=1.17.2
# For the tests of the chart, which read it, and for tools/cluster.
HELM_VERSION=4.2.0

say() { printf '%s: %s\n' "$program" "$*"; }
die() { printf '%s: %s\n' "$program" "$*" >&2; exit 1; }
refuse() { printf '%s: %s (see --help)\n' "$program" "$*" >&2; exit 2; }

# every SECONDS COMMAND...: repeats the command until it is killed or the script has ended. For the background.
every() {
    local silence
    # A pipe that nobody writes to: a `sleep` would outlive this and hold on to the output.
    exec {silence}<> <(:)
    while ! read -rt "$1" -u "$silence" && kill -0 $$ 2>/dev/null; do "${@:2}"; done
}

say_still() { say "still $1, $((SECONDS - $2)) s"; }

# patiently WHAT COMMAND...: runs a command that may take long, and says every 8 s that it still does.
patiently() {
    local what=$1 began=$SECONDS status=0 teller at_exit=''
    shift
    # One that is killed as soon as it starts would clean up in the caller's place.
    # A subshell shows its parent's trap without having it.
    [ $BASHPID != $$ ] || at_exit=$(trap -p EXIT)
    trap - EXIT
    every 8 say_still "$what" "$began" &
    teller=$!
    eval "$at_exit"
    "$@" || status=$?
    kill "$teller" 2>/dev/null || true
    wait "$teller" 2>/dev/null || true
    return $status
}

# until_true SECONDS COMMAND...: retries the command until it succeeds; fails after the timeout.
until_true() {
    local deadline=$((SECONDS + $1))
    shift
    until "$@"; do
        [ "$SECONDS" -lt "$deadline" ] || return 1
        sleep 0.3
    done
}

# needed_by WHO...: prints the command, file or library and the package of their lines in NEEDED.
needed_by() {
    awk -v "who= $* " '{ for (i = 3; i <= NF; i++) if (index(who, " " $i " ")) { print $1, $2; next } }' <<<"$NEEDED"
}

# Prints the packages that one of the arguments wants and whose command, file or library is not there.
missing_packages() {
    local probe package
    needed_by "$@" | while read -r probe package; do
        case $probe in
            /*) [ -e "$probe" ] || echo "$package" ;;
            lib*) grep -qF "$probe" <<<"$(PATH=$PATH:/sbin:/usr/sbin ldconfig -p)" \
                || echo "$package" ;;
            *) PATH=$PATH:/sbin:/usr/sbin command -v "$probe" >/dev/null || echo "$package" ;;
        esac
    done | sort -u
}

# is_right_program COMMAND: whether the PATH finds the program that NEEDED means by this name.
is_right_program() {
    local argument pattern
    # Debian's package busybox has the same program, but containers lack its libraries.
    if [ "$1" = busybox ] && ldd "$(command -v busybox)" >/dev/null 2>&1; then return 1; fi
    read -r _ argument pattern < <(grep "^$1 " <<<"$IDENTITIES") || return 0
    grep -qE "$pattern" <<<"$("$1" "$argument" 2>&1 </dev/null)"
}

# unpack_program COMMAND PACKAGE FOLDER: leaves only this program of a Debian package in the folder. It is
# unpacked on the same file system, so that it appears atomically.
unpack_program() (
    mkdir -p "$3" && download=$(mktemp -d "$3/.download.XXXXXX") || exit
    trap 'rm -rf "$download"' EXIT
    cd "$download" || exit
    apt_quietly -o APT::Sandbox::User=root download "$2" 2>/dev/null \
        || { read_package_lists && apt_quietly -o APT::Sandbox::User=root download "$2"; } || exit
    dpkg-deb -x ./*.deb root && find root -type f -path "*bin/$1" -exec mv {} .. \; && [ -x "../$1" ]
)

# use_right_programs WHO...: where a command of theirs is another program of the same name, puts Debian's in
# front of it on the PATH. Installing it instead would remove the other one's package.
use_right_programs() {
    local name package found folder
    for folder in /usr/sbin /sbin; do
        [[ :$PATH: = *:$folder:* ]] || PATH+=:$folder
    done
    while read -r name package; do
        ! is_right_program "$name" || continue
        found=$(command -v "$name")
        say "$found is not the $name of the package $package: using that one from $UNPACKED_PROGRAMS"
        [ -x "$UNPACKED_PROGRAMS/$name" ] || unpack_program "$name" "$package" "$UNPACKED_PROGRAMS" </dev/null || true
        PATH=$UNPACKED_PROGRAMS:$PATH
        is_right_program "$name" || die "needs the $name of the package $package in place of $found: install it"
    done < <(needed_by "$@")
}

# jdk_property HOME NAME: from its `release` file.
jdk_property() { sed -n "s/^$2=\"\(.*\)\"/\1/p" "$1/release"; }

# is_jdk HOME [amd64|arm64]: whether it has a compiler, is new enough, and is for glibc on that architecture,
# by default this machine's.
is_jdk() {
    local version
    [ -n "$1" ] && [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 1
    [ "$(jdk_property "$1" LIBC)" != musl ] || return 1
    case ${2:-$(native_architecture)}/$(jdk_property "$1" OS_ARCH) in
        amd64/x86_64 | amd64/amd64 | arm64/aarch64 | */) ;;
        *) return 1 ;;
    esac
    version=$(jdk_property "$1" JAVA_VERSION)
    version=${version%%[^0-9]*}
    [ -n "$version" ] && [ "$version" -ge "$JDK_FEATURE_MIN" ]
}

# Prints the folders that may be JDKs.
installed_jdks() {
    local folder
    for folder in "${JDK_FOLDERS[@]}"; do printf '%s\n' "$folder"/*; done
}

# Prints the home of the first JDK that will do: a wish of the caller first, then the usual places.
find_jdk() {
    local home javac homes
    javac=$(command -v javac || true)
    mapfile -t homes < <(installed_jdks)
    for home in "${WEAVED_JAVA_HOME:-}" "${JAVA_HOME:-}" \
        "$([ -z "$javac" ] || dirname "$(dirname "$(readlink -f "$javac")")")" "${homes[@]}"; do
        if is_jdk "$home"; then
            echo "$home"
            return 0
        fi
    done
    return 1
}

# Validates WEAVED_JDK_AMD64 and WEAVED_JDK_ARM64, which name the JDKs of the packages' runtimes, and makes
# them absolute.
check_named_jdks() {
    local architecture name home
    for architecture in amd64 arm64; do
        name=WEAVED_JDK_${architecture^^}
        [ -n "${!name:-}" ] || continue
        home=$(realpath -m -- "${!name}")
        is_jdk "$home" "$architecture" \
            || die "$name: $home is not a JDK $JDK_FEATURE_MIN or later for Linux with glibc on $architecture:" \
                "name the folder that has its bin/javac"
        export "$name=$home"
    done
}

apt_quietly() {
    DEBIAN_FRONTEND=noninteractive apt-get -qq -y -o DPkg::Lock::Timeout=300 "$@" >/dev/null
}
# Where one of several mirrors does not answer, the others may do.
read_package_lists() { apt_quietly update 2>/dev/null || true; }

apt_install() {
    command -v apt-get >/dev/null || die "no apt-get here: install by hand: $*"
    say "installing $*"
    # Slim images have no manual pages, and OpenJDK's packages fail without this folder.
    mkdir -p /usr/share/man/man1
    patiently "reading the lists of packages" read_package_lists
    patiently "installing" apt_quietly install --no-install-recommends "$@" \
        || die "apt-get could not install $*"
}

# Prints where this machine gets Debian from; nothing if apt does not say.
# shellcheck disable=SC2016 # the dollars are apt's
debian_mirror() {
    apt-get indextargets --format '$(ORIGIN)/$(LABEL) $(REPO_URI)' 'Created-By: Packages' \
        | sed -n 's,^Debian/Debian ,,p' | sed -n 1p || true
}

# install_missing WHO...: installs what of their lines in NEEDED is missing; only then it must be root.
# Afterwards the PATH finds the right program for each command.
install_missing() {
    local packages
    mapfile -t packages < <(missing_packages "$@")
    if [ ${#packages[@]} != 0 ]; then
        [ "$(id -u)" = 0 ] || die "must be root to install ${packages[*]}"
        apt_install "${packages[@]}"
    fi
    use_right_programs "$@"
}

# The same, and exports JAVA_HOME.
set_up() {
    local home=
    install_missing "$@"
    if ! home=$(find_jdk); then
        if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
            patiently "reading the lists of packages" read_package_lists
            if apt-cache show "$JDK_PACKAGE" >/dev/null 2>&1; then
                apt_install "$JDK_PACKAGE"
            fi
        fi
        home=$(find_jdk) || die "needs a JDK $JDK_FEATURE_MIN or later: install $JDK_PACKAGE" \
            "(Debian 13 or later) or any other JDK, and set JAVA_HOME"
    fi
    export JAVA_HOME=$home
    # Maven's own libraries do what newer JDKs warn of.
    export MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED ${MAVEN_OPTS:-}"
    say "JDK $(jdk_property "$home" JAVA_VERSION) in $home"
}

# install_from_conda_forge WHAT FOLDER PACKAGE=VERSION...: does nothing if the folder is complete. Fails if
# it is not, and there is no micromamba.
install_from_conda_forge() {
    local what=$1 folder=$2
    shift 2
    [ ! -e "$folder/complete" ] || return 0
    command -v micromamba >/dev/null || return 1
    say "downloading $what from conda-forge"
    rm -rf "$folder"
    patiently downloading micromamba create -q -y -p "$folder" --override-channels -c conda-forge "$@" \
        || die "micromamba could not install $what"
    touch "$folder/complete"
}

# download_from_conda_forge FOLDER PLATFORM PACKAGE=VERSION=BUILD: without its dependencies. Leaves it installed
# in FOLDER/prefix, and as published below FOLDER/packages.
download_from_conda_forge() {
    MAMBA_ROOT_PREFIX=$1/root CONDA_PKGS_DIRS=$1/packages MAMBA_REGISTER_ENVS=false \
        micromamba create -q -y -p "$1/prefix" --override-channels -c conda-forge --no-deps --platform "$2" "$3" \
        </dev/null >"$1/log" 2>&1 || { tail -n 5 "$1/log" >&2; return 1; }
}

install_podman() {
    install_from_conda_forge "Podman $PODMAN_VERSION" "$CACHE/podman-$PODMAN_VERSION-$NETAVARK_VERSION" \
        "podman=$PODMAN_VERSION" "netavark=$NETAVARK_VERSION"
}

install_helm() {
    install_from_conda_forge "Helm $HELM_VERSION" "$CACHE/helm-$HELM_VERSION" "kubernetes-helm=$HELM_VERSION"
}

# conda-forge has no promtool. Debian 12 has it in the package prometheus, whose installation would start a
# server, so the program is only unpacked.
install_promtool() (
    folder=$CACHE/promtool/bin package=promtool
    [ ! -x "$folder/promtool" ] || exit 0
    say "downloading promtool from Debian"
    apt-cache show prometheus >/dev/null 2>&1 || patiently "reading the lists of packages" read_package_lists
    apt-cache show promtool 2>/dev/null | grep '^Version:' >/dev/null || package=prometheus
    patiently downloading unpack_program promtool "$package" "$folder" || die "apt-get could not download $package"
)

# download_debs FOLDER DESCRIPTION PACKAGE...: replaces the folder by one with these packages, and those of their
# dependencies that this machine lacks. Installs nothing.
download_debs() {
    say "downloading $2 from Debian"
    patiently "reading the lists of packages" read_package_lists
    rm -rf "$1" && mkdir -p "$1/partial" || exit
    patiently downloading apt_quietly -o APT::Sandbox::User=root -o "Dir::Cache::archives=$1" \
        --download-only install --reinstall --no-install-recommends "${@:3}" || die "apt-get could not download $2"
}

# For the tests beside firewalls and a resolver, which install these packages only in their own machines:
# here that would start them and replace resolv.conf. The folder also has their missing dependencies, and
# in firewalld-2 the version of Debian 13.
download_host_software() (
    folder=$CACHE/host-software
    installed=$(dpkg-query -W | cksum)
    [ "$(cat "$folder/complete" 2>/dev/null)" != "$installed" ] || [ ! -d "$folder/firewalld-2" ] || exit 0
    download_debs "$folder" "firewalld, ufw and systemd-resolved" firewalld ufw systemd-resolved
    # shellcheck source=/dev/null # linted with its other readers
    . "$top/tools/src/debian.sh"
    use_debian "$(native_architecture)" "${DEBIAN_13[@]}"
    mkdir "$folder/firewalld-2" && cd "$folder/firewalld-2" || exit
    debian_apt apt-get download firewalld python3-firewall || die "apt-get could not download Debian 13's firewalld"
    echo "$installed" >"$folder/complete"
)

# Unpacks NetworkManager, with the libraries that this machine lacks, for NetworkManagersIT.
download_network_manager() (
    folder=$CACHE/network-manager
    installed=$(dpkg-query -W | cksum)
    [ "$(cat "$folder/complete" 2>/dev/null)" != "$installed" ] || exit 0
    rm -rf "$folder" || exit
    download_debs "$folder/packages" NetworkManager network-manager
    for package in "$folder"/packages/*.deb; do dpkg-deb -x "$package" "$folder" || exit; done
    rm -r "$folder/packages"
    echo "$installed" >"$folder/complete"
)

# For VirtualMachinesIT, which installs these packages only in its own machines. A migration goes through SSH.
download_libvirt() (
    folder=$CACHE/libvirt
    installed=$(dpkg-query -W | cksum)
    [ "$(cat "$folder/complete" 2>/dev/null)" != "$installed" ] || exit 0
    download_debs "$folder" libvirt libvirt-{daemon-system,clients} openssh-server
    echo "$installed" >"$folder/complete"
)

# Prints this machine's architecture by Debian's name.
native_architecture() {
    case $(uname -m) in
        x86_64) echo amd64 ;;
        aarch64) echo arm64 ;;
        *) die "weaved runs on x86-64 and arm64, not on $(uname -m)" ;;
    esac
}

foreign_architecture() { [ "$(native_architecture)" = amd64 ] && echo arm64 || echo amd64; }

# run_package_build MAVEN-ARGUMENT...: sets `version`.
run_package_build() {
    check_named_jdks
    version=$("$top/tools/src/main/build/version" "$(sed -n 's,^    <version>\(.*\)</version>,\1,p' "$top/pom.xml")")
    say "building weaved $version"
    (cd "$top" && patiently "building" mvn -B -q -DskipTests -Dspotless.check.skip=true -Ppackage \
        "-Dpackage.version=$version" "$@" package) || die "the build failed"
}

# build_package [amd64|arm64]: builds the package from the checkout, by default for this machine. Sets
# `version` and `package`.
# shellcheck disable=SC2120 # the argument is optional
build_package() {
    local architecture=${1:-$(native_architecture)}
    [ "$architecture" = "$(native_architecture)" ] || install_missing "for-$architecture"
    run_package_build "-Dpackage.architecture=$architecture"
    package=$top/tools/target/package/weaved_${version}_$architecture.deb
    [ -f "$package" ] || die "the build left no package"
}

# Builds the packages of both architectures with one compilation. Sets `version` and the array `packages`.
build_packages() {
    install_missing "for-$(foreign_architecture)"
    run_package_build -Pboth-architectures
    packages=("$top/tools/target/package/weaved_${version}_"{amd64,arm64}.deb)
    if [ ! -f "${packages[0]}" ] || [ ! -f "${packages[1]}" ]; then die "the build left no packages"; fi
}

# defer_glibc_report COMMAND...: makes the package build leave its report on glibc to report_glibc, and name this
# command in the remedy.
defer_glibc_report() { export WEAVED_BUILD_COMMAND=$*; }

# report_glibc DEB...: says which distributions the packages just built exclude.
report_glibc() {
    local deb
    for deb; do
        deb=${deb##*_}
        sed "s,^,$program: ," "$top/tools/target/stage/${deb%.deb}/glibc-report"
    done
}

# For awk programs that read JUnit's reports: of(NAME) is the value of this XML attribute in the line, or empty.
# shellcheck disable=SC2016 # the dollar is awk's
AWK_ATTRIBUTE='
    function of(name) {
        return match($0, " " name "=\"[^\"]*") \
            ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : ""
    }'

# Reads JUnit's reports and prints how many tests they have in all, failed and skipped.
counts_of_reports() {
    tr '\n' ' ' | grep -o '<testsuite [^>]*' | awk "$AWK_ATTRIBUTE"'
        { tests += of("tests"); failed += of("failures") + of("errors"); skipped += of("skipped") }
        END { print tests + 0, failed + 0, skipped + 0 }'
}
