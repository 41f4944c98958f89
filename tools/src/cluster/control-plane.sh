# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/cluster: certificates, etcd, the API server and the controllers. They run in the network
# namespace $name, whose bridge connects the nodes.

kubectl() {
    nsenter "--net=/run/netns/$name" env -u HTTPS_PROXY -u https_proxy "$state/bin/kubectl" \
        --kubeconfig "$state/pki/admin.conf" --cache-dir "$state/kubectl" "$@"
}

helm() {
    install_helm >&2 || die "Helm is not available: install micromamba (https://mamba.readthedocs.io)"
    nsenter "--net=/run/netns/$name" env -u HTTPS_PROXY -u https_proxy "KUBECACHEDIR=$state/kubectl" \
        "$CACHE/helm-$HELM_VERSION/bin/helm" --kubeconfig "$state/pki/admin.conf" "$@"
}

new_key() { openssl ecparam -name prime256v1 -genkey -noout -out "$1"; }

# issue FILE SUBJECT [ALTERNATIVE-NAMES]: writes FILE.key, FILE.crt and the kubeconfig FILE.conf.
issue() {
    local pki=$state/pki
    new_key "$pki/$1.key"
    openssl req -x509 -key "$pki/$1.key" -subj "$2" -CA "$pki/ca.crt" -CAkey "$pki/ca.key" -days 365 \
        -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth \
        ${3:+-addext "subjectAltName=$3"} -out "$pki/$1.crt"
    # Paths are relative to the file.
    cat >"$pki/$1.conf" <<KUBECONFIG
apiVersion: v1
kind: Config
current-context: weaved
contexts: [{name: weaved, context: {cluster: weaved, user: $1}}]
clusters: [{name: weaved, cluster: {server: "$API_URL", certificate-authority: ca.crt}}]
users: [{name: $1, user: {client-certificate: $1.crt, client-key: $1.key}}]
KUBECONFIG
}

make_certificates() {
    local pki=$state/pki
    new_key "$pki/ca.key"
    openssl req -x509 -key "$pki/ca.key" -subj /CN=weaved-cluster -days 365 -out "$pki/ca.crt"
    new_key "$pki/tokens.key"
    issue api /CN=kube-apiserver "IP:$API_ADDRESS,IP:$API_SERVICE_ADDRESS,DNS:kubernetes.default.svc"
    issue admin /O=system:masters/CN=admin
    issue controller-manager /CN=system:kube-controller-manager
    issue scheduler /CN=system:kube-scheduler
    issue proxy /CN=system:kube-proxy
}

spawn_control() { spawn "$1" nsenter "--net=/run/netns/$name" env -i "$state/bin/$1" "${@:2}"; }

# address_commands HOST DEVICE: prints the lines for `ip -batch` that add a host's addresses.
address_commands() {
    by_family "address add $NODE_NETWORK_4$1/24 dev $2" "address add $NODE_NETWORK_6$1/64 dev $2 nodad" | tr , '\n'
}

start_api_server() {
    local pki=$state/pki
    make_certificates
    ip netns add "$name"
    ip -n "$name" -batch - <<COMMANDS
link set lo up
link add lan up type bridge
$(address_commands 1 lan)
COMMANDS
    spawn_control etcd --data-dir "$state/etcd" --unsafe-no-fsync --name default \
        --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \
        --listen-peer-urls http://127.0.0.1:2380 --initial-advertise-peer-urls http://127.0.0.1:2380 \
        --initial-cluster default=http://127.0.0.1:2380
    spawn_control kube-apiserver --etcd-servers=http://127.0.0.1:2379 \
        "--bind-address=$API_ADDRESS" "--advertise-address=$API_ADDRESS" \
        "--service-cluster-ip-range=$SERVICE_RANGE" --allow-privileged \
        --authorization-mode=Node,RBAC --enable-admission-plugins=NodeRestriction \
        "--client-ca-file=$pki/ca.crt" "--tls-cert-file=$pki/api.crt" "--tls-private-key-file=$pki/api.key" \
        --kubelet-preferred-address-types=InternalIP "--kubelet-certificate-authority=$pki/ca.crt" \
        "--kubelet-client-certificate=$pki/admin.crt" "--kubelet-client-key=$pki/admin.key" \
        --service-account-issuer=https://kubernetes.default.svc \
        "--service-account-key-file=$pki/tokens.key" "--service-account-signing-key-file=$pki/tokens.key"
}

start_controllers() {
    local pki=$state/pki
    wait_for "the API server" kubectl get --raw /readyz
    spawn_control kube-controller-manager "--kubeconfig=$pki/controller-manager.conf" --secure-port=0 \
        --leader-elect=false --use-service-account-credentials "--root-ca-file=$pki/ca.crt" \
        "--service-account-private-key-file=$pki/tokens.key"
    spawn_control kube-scheduler "--kubeconfig=$pki/scheduler.conf" --secure-port=0 --leader-elect=false
}
