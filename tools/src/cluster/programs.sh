# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/cluster: finds or downloads Kubernetes, etcd and CoreDNS.

PROGRAMS=(kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl etcd coredns)
NOT_AVAILABLE=3

path_has_programs() {
    local each
    for each in "${PROGRAMS[@]}"; do type -P "$each" >/dev/null || return 1; done
    for each in kube-apiserver kubelet kube-proxy; do
        [[ $("$each" --version) = *" v${KUBERNETES_VERSION%.*}."* ]] || return 1
    done
}

# Puts the programs on the PATH; returns NOT_AVAILABLE if there is no source for them.
find_programs() {
    local folder=$CACHE/kubernetes-$KUBERNETES_VERSION-$ETCD_VERSION-$COREDNS_VERSION
    ! path_has_programs || return 0
    if ! install_from_conda_forge "Kubernetes $KUBERNETES_VERSION" "$folder" \
        "kubernetes-server=$KUBERNETES_VERSION" "kubernetes-client=$KUBERNETES_VERSION" \
        "etcd=$ETCD_VERSION" "coredns=$COREDNS_VERSION"; then
        say "Kubernetes is not available: install micromamba (https://mamba.readthedocs.io), or put" \
            "${PROGRAMS[*]} on the PATH, with Kubernetes ${KUBERNETES_VERSION%.*}" >&2
        return $NOT_AVAILABLE
    fi
    PATH=$folder/bin:$PATH
}

# Links the programs into a folder, so that later commands use the same ones whatever their PATH is.
link_programs() {
    local each
    for each in "${PROGRAMS[@]}"; do ln -s "$(readlink -f "$(type -P "$each")")" "$1/$each"; done
}
