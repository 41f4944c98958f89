package weave.tools.host.firewall.analysis;

/** The packets for which rules are evaluated. */
public enum Traffic {
    /** TCP or UDP between two containers, in by the bridge and out by it. */
    CONTAINERS,

    /** From a container to a ClusterIP, before and after kube-proxy's DNAT. */
    SERVICES,

    /** Unencrypted VXLAN from this host to another. */
    VXLAN
}
