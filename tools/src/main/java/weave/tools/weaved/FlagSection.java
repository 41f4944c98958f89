package weave.tools.weaved;

import java.util.List;

/**
 * The headings under which the help, the manual page and docs/operating/weaved.md list the flags,
 * in this order. Every flag that is not hidden is in exactly one section.
 */
public enum FlagSection {
    COMMON(
            "Common flags",
            """
            --peers --password-file --ipalloc-range --ipalloc-init --policy --plugin --mtu --port
            --datapath --nickname --log-level\
            """),
    MESH(
            "Mesh and NAT",
            """
            --host --name --resume --conn-limit --no-discovery
            --advertise-address --no-nat-traversal --no-tcp-fallback --no-topology-deltas
            --time-scale\
            """),
    PEER_SOURCES(
            "Peer sources for autoscaling",
            """
            --peers-dns --peers-srv --peers-file --peers-command --peers-interval
            --peers-reclaim-after\
            """),
    SECURITY(
            "Encryption and security",
            """
            --password --identity-file --encryption-transition --trusted-subnets --frame-cipher
            --encrypted-datapath --esp-rekey --key-log
            --min-protocol-version --refuse-container-peers
            --configure-firewall\
            """),
    ADDRESSES(
            "IP addresses and routing",
            """
            --ipalloc-default-subnet --ipv6-prefix --ipv6-only --ipv6-masquerade --no-masq-local
            --ranges-command --ranges-interval --restrict-rmpeer\
            """),
    DNS(
            "DNS",
            """
            --no-dns --dns-listen-address --dns-allow --dns-domain --dns-ttl --dns-upstream
            --dns-fallback-timeout --resolv-conf\
            """),
    POLICY(
            "Network policy",
            """
            --network-policy --strict-sources --source-exempt --allow-egress-to-node
            --policy-resolvers --policy-dns-grace --connection-table-size\
            """),
    DOCKER(
            "Docker",
            """
            --docker-api --docker-bridge --attach --plugin-mesh-socket --plugin-socket --plugin-v2
            --plugin-v2-multicast\
            """),
    PROXY(
            "Docker API proxy",
            """
            --proxy -H --no-default-ipalloc --no-rewrite-hosts --no-multicast-route
            --rewrite-inspect --without-dns --hostname-from-label --hostname-match
            --hostname-replacement --tls --tlsverify --tlscacert --tlscert --tlskey
            --no-detect-tls\
            """),
    KUBERNETES(
            "Kubernetes and CNI",
            """
            --kubernetes --kubeconfig --expect-npc --select-pods-only --service-translation
            --address-annotations --reclaim-after --cluster-safeguards --daemon-pod --setup-cni
            --cni-bin-dir --cni-conf-dir\
            """),
    MONITORING(
            "HTTP API and monitoring",
            """
            --http-addr --http-read-only --control-socket --status-addr --metrics-addr --page
            --flows --flow-metrics --health-file\
            """),
    HOST("Bridge, state and upgrades", "--interface --db-prefix --handover"),
    DATAPATH(
            "Datapath",
            """
            --no-fastdp --no-bridged-fastdp --no-bypass --direct-routing --big-tcp
            --dscp --arp-answers --uplink --xdp-mode --xdp-chunk-size --xdp-memory
            --xdp-force\
            """),
    TUNING(
            "User-space dataplane tuning",
            """
            --queues --lanes --threads --cpus --idle --batch --socket-buffers --busy-poll
            --huge-pages --offloads\
            """),
    INFORMATION("Information", "--print-peer-name --version --help");

    private final String title;
    private final String names;

    FlagSection(String title, String names) {
        this.title = title;
        this.names = names;
    }

    public String title() {
        return title;
    }

    /** The preferred name of each flag. */
    List<String> names() {
        return List.of(names.split("\\s+", -1));
    }
}
