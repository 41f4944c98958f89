# shellcheck shell=bash disable=SC2154,SC2016 # variables of the other parts; single quotes expand elsewhere
# Part of tools/package-lab: runs the README's quick start for Kubernetes. The machine `built` builds the
# image and pushes it over TLS; the nodes of a cluster without a pod network pull it. That cluster has no
# route to this machine's network, so the registry runs twice, on the same storage.

REGISTRY_NAME=registry.example.org
REGISTRY_PORT=16785
# On the machine's disk.
REGISTRY_FOLDER=/srv/registry
registry_pid=

lab_cluster() { env -u WEAVED_FAMILIES "WEAVED_CLUSTER=$work/cluster" "$top/tools/cluster" "$@"; }

lab_kubectl() { lab_cluster kubectl "$@" >>"$work/log" 2>&1; }

# kubernetes_line PROGRAM: prints the README's line that runs it, with the registry's port.
kubernetes_line() {
    readme_lines '### Kubernetes' | sed "s/$REGISTRY_NAME/&:$REGISTRY_PORT/" | grep "^$1 " \
        || die "the README's quick start for Kubernetes does not run $1"
}

install_registry() {
    local folder=$work/built$REGISTRY_FOLDER
    mkdir "$folder"
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 1 -subj "/CN=$REGISTRY_NAME" \
        -addext "subjectAltName=DNS:$REGISTRY_NAME" -keyout "$folder/key.pem" -out "$folder/registry.crt" 2>>"$work/log"
    cat >"$folder/config.yml" <<CONFIG
version: 0.1
log: {level: error, accesslog: {disabled: true}}
storage: {filesystem: {rootdirectory: $REGISTRY_FOLDER/data}}
http:
  addr: 127.0.0.1:$REGISTRY_PORT
  tls: {certificate: $REGISTRY_FOLDER/registry.crt, key: $REGISTRY_FOLDER/key.pem}
CONFIG
    echo "127.0.0.1 $REGISTRY_NAME" >>"$work/built/etc/hosts"
    online built "DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends docker-registry
        cp $REGISTRY_FOLDER/registry.crt /usr/local/share/ca-certificates/; update-ca-certificates" \
        || die "cannot install a registry"
}

push_image() {
    local line
    line=$(kubernetes_line tools/image)
    say "readme: $line"
    online built "docker-registry serve $REGISTRY_FOLDER/config.yml & cd $CHECKOUT; $line" || die "failed: $line"
}

start_cluster_with_registry() {
    local node
    say "readme: starting a cluster without a pod network"
    lab_cluster up --no-weaved --nodes 2
    nsenter "--net=$(lab_cluster netns outside)" env -i "REGISTRY_HTTP_ADDR=192.0.2.1:$REGISTRY_PORT" \
        "$(command -v chroot)" "$work/built" /usr/bin/docker-registry serve "$REGISTRY_FOLDER/config.yml" \
        >>"$work/log" 2>&1 &
    registry_pid=$!
    for node in 1 2; do
        lab_cluster node $node sh -ec "echo 192.0.2.1 $REGISTRY_NAME >>/etc/hosts
            mkdir -p /etc/ssl/certs; cat >/etc/ssl/certs/registry.pem" <"$work/built$REGISTRY_FOLDER/registry.crt"
    done
}

# A pod on node 2 requests a page from a pod on node 1: by its service's name, and at each of its addresses.
check_pods() {
    local addresses address
    # A new cluster refuses pods until its controller has created this account.
    until_true 120 lab_kubectl get serviceaccount default || return
    lab_kubectl run web --image=localhost/busybox:1 '--overrides={"spec": {"nodeName": "node1"}}' \
        --port=80 --expose -- httpd -f -h /etc \
        && lab_kubectl run client --image=localhost/busybox:1 '--overrides={"spec": {"nodeName": "node2"}}' \
        && lab_kubectl wait --for=condition=Ready pod/web pod/client --timeout=300s || return
    read -ra addresses <<<"$(lab_cluster kubectl get pod web -o 'jsonpath={.status.podIPs[*].ip}')"
    [ ${#addresses[@]} = 2 ] || die "want a pod address of each family, not: ${addresses[*]}"
    for address in web "${addresses[0]}" "[${addresses[1]}]"; do
        until_true 120 lab_kubectl exec client -- timeout 5 wget -qO- "http://$address/hostname" || return
    done
}

stop_kubernetes() {
    [ -z "$registry_pid" ] || { kill "$registry_pid" && wait "$registry_pid"; } 2>/dev/null || true
    registry_pid=
    [ ! -e "$work/cluster" ] || lab_cluster down >/dev/null
}

test_kubernetes() {
    local line words
    install_registry
    push_image
    start_cluster_with_registry
    line=$(kubernetes_line kubectl)
    say "readme: $line"
    read -ra words <<<"$line"
    (cd "$work/built$CHECKOUT" && lab_kubectl "${words[@]:1}") || die "failed: $line"
    if ! patiently "waiting for pods" check_pods; then
        lab_kubectl get events,pods -A || true
        die "the pods do not reach each other"
    fi
    stop_kubernetes
}
