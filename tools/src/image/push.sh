# shellcheck shell=bash
# Part of tools/image and tools/release: finds a login that may push to a registry, and pushes with it.
#
# skopeo ignores Docker's credsStore and the user behind sudo, and stops at the first login that it finds. So
# where its own choice is refused, this reads the files itself. A secret travels only through pipes and an
# unlinked file, never in arguments or the environment.

DOCKER_HUB_SERVER=https://index.docker.io/v1/
# Of a login file: `entries` are its keys for $registry and $repository, the most specific first.
# shellcheck disable=SC2016 # the dollars are jq's
JQ_LOGINS='
    def name: (if test("^https?://") then split("/")[2] else . end)
        | sub("^(index|registry-1)\\.docker\\.io"; "docker.io");
    def entries: . // {} | to_entries | map(select((.key | name + "/") as $key | $repository + "/" | startswith($key)))
        | sort_by(.key | name | -length);'

check_push_name() {
    [[ $1 =~ ^[a-zA-Z0-9.-]+(:[0-9]+)?(/[a-z0-9._-]+)+:[a-zA-Z0-9._-]+$ ]] \
        || refuse "--push wants REGISTRY/NAME:TAG, such as registry.example.org/weaved:0.3.0, not $1"
}

# check_push NAME: ends the program unless the registry accepts uploads to that repository. Sets what
# copy_to_registry needs: `destination`, `registry`, `repository`, and `login_file`, which is empty for skopeo's own
# choice.
check_push() {
    local name reason refusal problem='' refused_file=''
    destination=$1 registry=${1%%/*} repository=${1%:*} login_file=''
    [[ $registry = *[.:]* || $registry = localhost ]] || registry=docker.io repository=docker.io/$repository
    [[ ! $registry =~ ^(index|registry-1)\.docker\.io$ ]] || registry=docker.io repository=docker.io/${repository#*/}
    # tools/release pushes from another folder.
    for name in DOCKER_CONFIG REGISTRY_AUTH_FILE; do
        [[ ${!name:-/} = /* ]] || export "$name=$PWD/${!name}"
    done
    install_missing push
    if refusal=$(try_upload); then return; fi
    check_reachable "$refusal"
    install_missing logins
    while read -r login_file; do
        if ! reason=$(read_login 2>&1 >/dev/null); then
            problem=${problem:-$reason}
        elif reason=$(try_upload); then
            say "using the login for $registry in $login_file"
            return
        else
            check_reachable "$reason"
            [ -n "$refused_file" ] || refused_file=$login_file refusal=$reason
        fi
    done < <(login_files)

    [ -z "$problem" ] || die "$problem"
    grep -qiE 'unauthorized|authentication required|denied|forbidden|invalid username|\b40[13]\b' <<<"$refusal" \
        || die "$registry accepts no upload to $repository ($refusal): check that the repository exists and is writable"
    [ -z "$refused_file" ] || die "the login in $refused_file may not push to $repository ($refusal):" \
        "check the name, or run $(login_command "$refused_file") with an account that may"
    die "pushing to $repository needs a login ($refusal): run $(login_command "${REGISTRY_AUTH_FILE:-}")"
}

# login_command FILE: the command that writes a login to this file, or to any.
login_command() {
    case $1 in
        '') echo "docker login $registry, or skopeo login $registry" ;;
        "${REGISTRY_AUTH_FILE:-}" | */auth.json) echo "skopeo login --authfile $1 $registry" ;;
        *) echo "docker --config ${1%/*} login $registry" ;;
    esac
}

# check_reachable SKOPEO-ERROR: ends the program if no login would help.
check_reachable() {
    local cause=${1##*pinging container registry }
    case $1 in
        *x509:*)
            die "cannot verify the certificate of $cause:" \
                "renew it, or put its CA in /etc/containers/certs.d/$registry/ca.crt" ;;
        *'HTTP response to HTTPS'*)
            die "$registry does not speak HTTPS:" \
                "enable TLS there, or mark it as insecure in /etc/containers/registries.conf" ;;
        *'pinging container registry'* | *'deadline exceeded'*)
            die "cannot reach the registry $cause: check its name, the network and HTTPS_PROXY" ;;
    esac
}

# Starts an upload that skopeo abandons, because the layer does not match its digest: the registry checks the
# permission to push, and stores no image. Prints skopeo's error if it did not get that far.
try_upload() (
    folder=$(mktemp -d) || exit
    trap 'rm -rf "$folder"' EXIT
    layer=$(printf '%064d' 0)
    # A compressed layer is sent as it is.
    gzip -n <<<"tools/image checks whether it may push" >"$folder/$layer"
    printf '{"architecture": "amd64", "os": "linux", "rootfs": {"type": "layers", "diff_ids": ["sha256:%s"]}}' \
        "$layer" >"$folder/config"
    config=$(sha256sum <"$folder/config" | cut -d' ' -f1)
    actual=$(sha256sum <"$folder/$layer" | cut -d' ' -f1)
    mv "$folder/config" "$folder/$config"
    type=application/vnd.oci.image
    cat >"$folder/manifest.json" <<MANIFEST
{"schemaVersion": 2, "mediaType": "$type.manifest.v1+json",
 "config": {"mediaType": "$type.config.v1+json", "digest": "sha256:$config", "size": $(stat -c %s "$folder/$config")},
 "layers": [{"mediaType": "$type.layer.v1.tar+gzip", "digest": "sha256:$layer",
   "size": $(stat -c %s "$folder/$layer")}]}
MANIFEST
    said=$(copy_to_registry "dir:$folder" 60s 2>&1) || true
    [[ $said != *"$actual"* ]] || exit 0
    # Only the cause, on one line.
    tr '\n' ' ' <<<"$said" | sed -E 's/.*level=fatal msg="//; s/" *$//; s/\\"/"/g; s/\\[nt]/ /g; s/ *$//
        s/.*(at destination|writing blob|(exists|uploads\/) in [^ ]*): (errors: )?//'
    exit 1
)

# copy_to_registry SOURCE TIMEOUT|0 [SKOPEO-OPTION...]: reads the login each time, because a token may be short-lived.
copy_to_registry() (
    options=("${@:3}")
    [[ ! $registry =~ ^(localhost|127(\.[0-9]+){3})(:[0-9]+)?$ ]] || options+=(--dest-tls-verify=false)
    if [ -n "$login_file" ]; then
        file=$(mktemp) && exec {login}>"$file" && rm "$file" && read_login >&"$login" || exit
        options+=(--authfile "/dev/fd/$login")
    fi
    skopeo --command-timeout "$2" copy --quiet "${options[@]}" "$1" "docker://$destination" </dev/null
)

sudo_home() { getent passwd "$SUDO_UID" | cut -d: -f6; }
is_sudo() { [ "$(id -u)" = 0 ] && [ "${SUDO_UID:-0}" != 0 ]; }

# Prints the files in which podman, skopeo and docker may have left a login, in skopeo's order.
login_files() {
    if [ -n "${REGISTRY_AUTH_FILE:-}" ]; then
        echo "$REGISTRY_AUTH_FILE"
        return
    fi
    {
        if [ -n "${XDG_RUNTIME_DIR:-}" ]; then
            echo "$XDG_RUNTIME_DIR/containers/auth.json"
        else
            echo "/run/containers/$(id -u)/auth.json"
        fi
        echo "${XDG_CONFIG_HOME:-${HOME:-/root}/.config}/containers/auth.json"
        echo "${DOCKER_CONFIG:-${HOME:-/root}/.docker}/config.json"
        ! is_sudo || printf '%s\n' "/run/user/$SUDO_UID/containers/auth.json" "/run/containers/$SUDO_UID/auth.json" \
            "$(sudo_home)/.config/containers/auth.json" "${DOCKER_CONFIG:-$(sudo_home)/.docker}/config.json"
    } | awk '!seen[$0]++'
}

# as_owner COMMAND...: under sudo, a helper must run as the user whose file names it, to open their key ring.
as_owner() {
    local home
    if is_sudo && [ "$(stat -L -c %u "$login_file")" = "$SUDO_UID" ]; then
        home=$(sudo_home)
        setpriv --reuid "$SUDO_UID" --regid "$(id -g "$SUDO_UID")" --init-groups env -C / "HOME=$home" \
            "PATH=$PATH:$home/.local/bin:$home/bin" "XDG_RUNTIME_DIR=/run/user/$SUDO_UID" \
            "DBUS_SESSION_BUS_ADDRESS=unix:path=/run/user/$SUDO_UID/bus" "$@"
    else
        "$@"
    fi
}

# query_logins FILTER: of standard input. jq's errors would quote it.
query_logins() {
    jq -r --arg registry "$registry" --arg repository "$repository" --arg hub $DOCKER_HUB_SERVER "$JQ_LOGINS $1" 2>/dev/null
}

# Prints the login of $login_file as a file for skopeo. Fails silently if there is none, or with the reason.
# shellcheck disable=SC2016 # the dollars are jq's
read_login() (
    set +x
    [ -e "$login_file" ] || exit 1
    helper=$(query_logins '(.credHelpers | entries[0].value) // .credsStore // ""' <"$login_file") \
        || { echo "cannot read $login_file as JSON: correct or remove it" >&2; exit 1; }
    login=''
    [ -z "$helper" ] || login=$(ask_helper "docker-credential-$helper") || exit
    [ -n "$login" ] || login=$(query_logins '.auths | entries
        | map(.value | select((.auth // "") + (.identitytoken // "") != ""))[0] // empty' <"$login_file")
    # skopeo ignores an identity token without a user.
    [ -n "$login" ] && printf '%s' "$login" \
        | query_logins '{auths: {($registry): (if (.auth // "") == "" then .auth = ("<token>:" | @base64) else . end)}}'
)

# ask_helper PROGRAM: prints its login as an entry of `auths`, or nothing.
# shellcheck disable=SC2016 # the dollars are jq's and sh's
ask_helper() {
    local server answer
    if ! as_owner sh -c 'command -v "$0"' "$1" >/dev/null; then
        echo "$login_file names the credential helper $1, which is not on the PATH:" \
            "install it, or run skopeo login $registry" >&2
        return 1
    fi
    # A helper knows a login by the key that it was stored under.
    while read -r server; do
        if answer=$(as_owner "$1" get <<<"$server" 2>&1); then
            answer=$(printf '%s\n' "$answer" | sed -n '/^ *{/,$p' | query_logins 'select((.Secret // "") != "")
                | if .Username == "<token>" then {identitytoken: .Secret}
                  else {auth: (.Username + ":" + .Secret | @base64)} end') || true
            [ -z "$answer" ] || { printf '%s' "$answer"; return; }
        elif [[ $answer != *'credentials not found'* ]]; then
            echo "the credential helper $1 of $login_file failed ($(printf '%s\n' "${answer%%\{*}" | sed -n 1p)):" \
                "unlock its store, or run skopeo login $registry" >&2
            return 1
        fi
    done < <(query_logins '[(.auths, .credHelpers) | entries[].key]
        + [if $registry == "docker.io" then $hub else $registry end]
        | reduce .[] as $key ([]; . - [$key] + [$key]) | .[]' <"$login_file")
}
