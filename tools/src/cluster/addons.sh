# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/cluster: builds the images, and installs weaved and CoreDNS.

# Writes an image with the host's busybox, in the format of `docker save`.
build_busybox_image() {
    local work=$state/images/busybox applet digest
    mkdir -p "$work"/root/{bin,etc,tmp}
    cp "$(command -v busybox)" "$work/root/bin/"
    { ldd "$work/root/bin/busybox" 2>/dev/null || true; } | { grep -o '/[^ ]*' || true; } \
        | xargs -r cp -L --parents -t "$work/root"
    for applet in $(busybox --list); do [ "$applet" = busybox ] || ln -s busybox "$work/root/bin/$applet"; done
    tar -C "$work/root" -cf "$work/layer.tar" .
    digest=$(sha256sum <"$work/layer.tar" | cut -d' ' -f1)
    cat >"$work/config.json" <<CONFIG
{"architecture": "$(dpkg --print-architecture)", "os": "linux",
 "config": {"Env": ["PATH=/bin"], "Cmd": ["sh", "-c", "trap exit TERM; sleep 2147483647 & wait"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$digest"]}}
CONFIG
    echo "[{\"Config\": \"config.json\", \"RepoTags\": [\"$BUSYBOX_IMAGE\"], \"Layers\": [\"layer.tar\"]}]" \
        >"$work/manifest.json"
    tar -C "$work" -cf "$work.tar" manifest.json config.json layer.tar
}

# Leaves the archive and weave.yaml in $state/images.
build_weaved_image() {
    cp "$1" "$state/images/weaved.deb"
    patiently "building the images" logged "$top/tools/image" --package "$state/images/weaved.deb" \
        || die "tools/image failed"
}

weaved_is_ready() {
    [ "$(kubectl -n kube-system get daemonset/weave-net -o 'jsonpath={.status.numberReady}')" = "$1" ] \
        && kubectl wait --for=condition=Ready nodes --all --timeout=10s
}

# kubeadm leaves the same ConfigMap.
publish_ranges() {
    kubectl -n kube-system create configmap kubeadm-config >/dev/null \
        "--from-literal=ClusterConfiguration=networking: {podSubnet: '$POD_RANGE', serviceSubnet: '$SERVICE_RANGE'}"
}

install_weaved() {
    kubectl apply -f "$state/images/weave.yaml" >/dev/null
    wait_for "weaved on every node" weaved_is_ready "$(node_numbers | wc -l)"
}

install_dns() {
    kubectl -n kube-system apply -f - >/dev/null <<MANIFEST
apiVersion: v1
kind: ServiceAccount
metadata: {name: coredns}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: coredns}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: ServiceAccount, name: coredns, namespace: kube-system}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: coredns}
data:
  Corefile: |
    . {
        ready
        kubernetes cluster.local
    }
    # For tests of domain names in policies, which run the upstream server.
    sites.test {
        forward . $API_ADDRESS
    }
    unanswered.sites.test {
        erratic {
            drop 1
        }
    }
---
apiVersion: v1
kind: Service
metadata: {name: kube-dns}
spec:
  clusterIP: $DNS_SERVICE_ADDRESS
  selector: {k8s-app: kube-dns}
  ports: [{name: udp, port: 53, protocol: UDP}, {name: tcp, port: 53}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: coredns}
spec:
  selector:
    matchLabels: {k8s-app: kube-dns}
  template:
    metadata:
      labels: {k8s-app: kube-dns}
    spec:
      serviceAccountName: coredns
      containers:
      - name: coredns
        image: $BUSYBOX_IMAGE
        command: [/coredns, -conf, /etc/coredns/Corefile]
        readinessProbe: {httpGet: {path: /ready, port: 8181}, periodSeconds: 2}
        volumeMounts: [{name: program, mountPath: /coredns}, {name: config, mountPath: /etc/coredns}]
      volumes:
      - {name: program, hostPath: {path: $NODE_PROGRAMS/coredns, type: File}}
      - {name: config, configMap: {name: coredns}}
MANIFEST
}
