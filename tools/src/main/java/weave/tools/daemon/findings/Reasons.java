package weave.tools.daemon.findings;

/**
 * The reason codes of findings, except those of the address allocator in {@code IpamReasons}.
 *
 * <p>The tables in docs/operating/troubleshooting.md are generated from this file. A line comment
 * starts a table, with its heading and an optional introduction. A constant's Javadoc is its row:
 * the severity, then the meaning, and what to do or which page to read.
 */
public final class Reasons {
    // Hosts and connections

    /**
     * Warn: a host is down or cut off. Start weaved there or, if it is gone for good, run {@code
     * weave rmpeer}.
     */
    public static final String HOST_UNREACHABLE = "HostUnreachable";

    /**
     * Warn: a revoked host still owns addresses, or is still a connection target. Run {@code weave
     * rmpeer} to reclaim the addresses, and {@code weave forget} to remove the target.
     */
    public static final String HOST_REVOKED = "HostRevoked";

    /**
     * Warn: a peer's host name does not resolve, or the peer's password differs from this host's.
     * Correct the name or the password, or run {@code weave forget}.
     */
    public static final String PEER_NOT_CONNECTED = "PeerNotConnected";

    /** Warn: a target does not accept TCP connections. Start weaved there, or open TCP 6783. */
    public static final String CONNECTION_FAILED = "ConnectionFailed";

    /**
     * Warn: UDP has not arrived for 5 s, so frames are relayed or use TCP. Open UDP 6783 and 6784.
     */
    public static final String UDP_BLOCKED = "UdpBlocked";

    /**
     * Warn: fastdp heartbeats do not arrive, so traffic uses sleeve. Open UDP 6784 or, with
     * encryption, ESP.
     */
    public static final String FAST_DATAPATH_BLOCKED = "FastDatapathBlocked";

    /**
     * Warn: fastdp packets to an older peer exceed the path MTU, so traffic uses sleeve. Lower
     * {@code --mtu} on every host. If that would disable IPv6, raise the path MTU instead.
     */
    public static final String PATH_MTU_TOO_SMALL = "PathMtuTooSmall";

    /**
     * Warn: a connection loses datagrams while this host has {@code UplinkLoss}. Fix the uplink
     * first. This code then replaces {@code UdpBlocked}, {@code FastDatapathBlocked} and {@code
     * PathMtuTooSmall}.
     */
    public static final String CONNECTION_LOSSY = "ConnectionLossy";

    /**
     * Warn: an older peer has another MTU, and may lose full-size packets. Set the same {@code
     * --mtu} on both hosts, or upgrade that peer.
     */
    public static final String MTU_MISMATCH = "MtuMismatch";

    /**
     * Warn: the underlay drops packets that have container addresses, so traffic uses VXLAN instead
     * of direct routing. See docs/operating/datapaths.md.
     */
    public static final String DIRECT_ROUTING_BLOCKED = "DirectRoutingBlocked";

    /** Warn: {@code --direct-routing} needs {@code --datapath=vxlan}. */
    public static final String DIRECT_ROUTING_UNAVAILABLE = "DirectRoutingUnavailable";

    /**
     * Warn: {@code --big-tcp=on} is set, but the datapath, the path to a peer or an uplink prevents
     * BIG TCP. See docs/operating/datapaths.md.
     */
    public static final String BIG_TCP_UNAVAILABLE = "BigTcpUnavailable";

    /**
     * Warn: a source of peers, such as {@code --peers-dns}, fails or lists no peer. The daemon
     * keeps using that source's last good list. See docs/operating/connecting.md.
     */
    public static final String PEER_SOURCE_FAILING = "PeerSourceFailing";

    /**
     * Warn: {@code --ranges-command} fails, so external routes may be stale. See
     * docs/operating/containers.md.
     */
    public static final String RANGES_COMMAND_FAILING = "RangesCommandFailing";

    // This host

    /** Warn: start-up is not complete. */
    public static final String NOT_READY = "NotReady";

    /** Warn: a service did not start or is degraded; the message says why. */
    public static final String SERVICE_TROUBLE = "ServiceTrouble";

    /** Fail: network policy did not start, so no container is attached. Read the log. */
    public static final String REQUIRED_SERVICE_DOWN = "RequiredServiceDown";

    /**
     * Fail: the disk with the daemon's state is full or read-only, so the daemon refuses to
     * allocate addresses. See docs/operating/state.md.
     */
    public static final String STATE_NOT_WRITABLE = "StateNotWritable";

    /**
     * Warn or fail: two hosts have the same peer name. On the host that joined later this is a
     * failure, and that host lists no findings about peers. See docs/operating/weaved.md.
     */
    public static final String DUPLICATE_PEER_NAME = "DuplicatePeerName";

    /** Fail: the mode set by {@code --xdp-mode} loses traffic. See docs/operating/bare-metal.md. */
    public static final String UPLINK_LOSS = "UplinkLoss";

    /**
     * Warn or fail: the table in which weaved tracks containers' connections is filling up. This is
     * a failure once connections are dropped. See docs/operating/policy.md.
     */
    public static final String CONNECTION_TABLE_FULL = "ConnectionTableFull";

    /** Warn: the daemon cannot install its firewall rules. Repair iptables or nft. */
    public static final String FIREWALL_RULES_MISSING = "FirewallRulesMissing";

    /**
     * Warn or fail: firewalld or ufw blocks containers' traffic or DNS queries, or a table of
     * nftables or ip6tables blocks containers' IPv6. This is only a warning if the block may be
     * intended. See docs/operating/connecting.md.
     */
    public static final String FIREWALL_BLOCKS_CONTAINERS = "FirewallBlocksContainers";

    /** Warn: firewalld or ufw blocks a mesh port on every uplink. Open that port. */
    public static final String FIREWALL_BLOCKS_MESH = "FirewallBlocksMesh";

    /** Warn: {@code --configure-firewall} cannot change firewalld or ufw; the message says why. */
    public static final String FIREWALL_NOT_CONFIGURED = "FirewallNotConfigured";

    /**
     * Warn or fail: a routing rule or route, such as a VPN's, diverts the host's replies to
     * containers. This is only a warning if no container uses the affected addresses. Run the
     * printed commands.
     */
    public static final String ROUTING_BLOCKS_CONTAINERS = "RoutingBlocksContainers";

    /**
     * Warn: systemd-networkd or NetworkManager configures the daemon's interfaces. Run the printed
     * command, which adds a file that exempts them.
     */
    public static final String INTERFACES_CLAIMED = "InterfacesClaimed";

    /** Warn: containers cannot reach other IPv6 networks. See docs/operating/addresses.md. */
    public static final String IPV6_FORWARDING_OFF = "Ipv6ForwardingOff";

    /** Warn: the rules for Podman's published ports cannot be updated. Repair iptables. */
    public static final String PUBLISHED_PORTS_FAILING = "PublishedPortsFailing";

    /**
     * Warn: Docker's network {@code weave} has other address families than the daemon. See
     * docs/operating/docker.md.
     */
    public static final String DOCKER_NETWORK_FAMILIES = "DockerNetworkFamilies";

    /**
     * Warn: remote names do not resolve on an {@code --internal} Docker network. Install {@code
     * iptables} and {@code nsenter}.
     */
    public static final String INTERNAL_DNS_UNAVAILABLE = "InternalDnsUnavailable";

    // Security warnings
    // These findings report insecure settings. They are listed last, in the area `hardening`. Add
    // the flag that a row names to `/etc/weave/weaved.conf`, and reload the service. In Kubernetes
    // and Docker's managed plugin, add the flag to `EXTRA_ARGS` and restart the daemon. See
    // docs/security.md.

    /**
     * Warn: traffic is unencrypted, and any host can join. Use {@code weave invite} or {@code
     * --password-file}.
     */
    public static final String NO_PASSWORD = "NoPassword";

    /**
     * Warn: {@code --password} or {@code WEAVE_PASSWORD} is given but empty, as when a script's
     * variable was not set. Set a password, or remove the empty setting.
     */
    public static final String PASSWORD_EMPTY = "PasswordEmpty";

    /**
     * Warn: protocol version 1 allows offline password guessing and downgrades. Add {@code
     * --min-protocol-version=2}.
     */
    public static final String PROTOCOL_VERSION_1_ALLOWED = "ProtocolVersion1Allowed";

    /**
     * Warn: any client that reaches {@code --http-addr} controls the daemon. Add {@code
     * --http-read-only}.
     */
    public static final String CONTROL_API_OPEN = "ControlApiOpen";

    /**
     * Warn: containers can reach the mesh ports, and join an unencrypted mesh. Add {@code
     * --refuse-container-peers}.
     */
    public static final String CONTAINER_PEERS_ALLOWED = "ContainerPeersAllowed";

    /**
     * Warn: containers can forge source addresses that have no known owner, and a policy's {@code
     * ipBlock} may allow those. Exempt containers that are routers, then add {@code
     * --strict-sources}.
     */
    public static final String FOREIGN_SOURCES_ALLOWED = "ForeignSourcesAllowed";

    // Membership and encryption
    // See docs/operating/members.md and docs/security.md.

    /**
     * Fail: this host is not a valid member. It was revoked or has expired, its certificate is
     * void, another key holds its peer name, or {@code weave join} did not finish.
     */
    public static final String MEMBERSHIP_ENDED = "MembershipEnded";

    /** Warn or fail: a member refuses this host. This is a failure if no other member admits it. */
    public static final String MEMBERSHIP_REFUSED = "MembershipRefused";

    /** Warn: a neighbour is a member of another network. Join all hosts to one. */
    public static final String PEER_OF_ANOTHER_NETWORK = "PeerOfAnotherNetwork";

    /** Fail: this host's key file is missing, damaged or replaced. Restore it before a restart. */
    public static final String IDENTITY_FILE_UNUSABLE = "IdentityFileUnusable";

    /** Warn: other users have access to the key file. Run {@code chmod 600}. */
    public static final String IDENTITY_FILE_EXPOSED = "IdentityFileExposed";

    /** Fail: membership changes are not saved, so a restart loses them. Make the disk writable. */
    public static final String MEMBERSHIP_LOG_UNWRITABLE = "MembershipLogUnwritable";

    /**
     * Warn: the membership log is approaching 7 MiB, at which size no more hosts can join. Run
     * {@code weave invite --new-network}.
     */
    public static final String MEMBERSHIP_LOG_FULL = "MembershipLogFull";

    /**
     * Warn: a member admits hosts without a certificate, because it has a password or {@code
     * --encryption-transition}. Remove that setting on the member.
     */
    public static final String NETWORK_OPEN = "NetworkOpen";

    /** Warn: a member runs a version that ignores a feature in use. Upgrade it. */
    public static final String MEMBER_OUTDATED = "MemberOutdated";

    /**
     * Fail: this host is set to enforce the members' shared policy, but has no valid version of
     * that policy. Run {@code weave policy apply} on an administrator.
     */
    public static final String NETWORK_POLICY_MISSING = "NetworkPolicyMissing";

    /**
     * Warn: this host enforces a version of the members' shared policy that has become invalid, or
     * cannot use a newer version. Run {@code weave policy apply} on an administrator.
     */
    public static final String NETWORK_POLICY_STALE = "NetworkPolicyStale";

    /**
     * Fail: the password file is missing, empty, unreadable or world-writable. The previous
     * passwords stay in use. Repair the file before the next restart.
     */
    public static final String PASSWORD_FILE_UNUSABLE = "PasswordFileUnusable";

    /** Warn: every local user can read the password file. Run {@code chmod o=} on it. */
    public static final String PASSWORD_FILE_EXPOSED = "PasswordFileExposed";

    /**
     * Warn: {@code --encryption-transition} admits unencrypted peers. Remove the flag once all
     * peers use encryption.
     */
    public static final String ENCRYPTION_TRANSITION = "EncryptionTransition";

    /**
     * Warn: encrypted connections use sleeve, because this host cannot use ESP. Load {@code esp4}
     * and restart, or set {@code --encrypted-datapath=sleeve}.
     */
    public static final String ESP_UNAVAILABLE = "EspUnavailable";

    /** Fail: ESP's firewall rules are missing, so traffic uses sleeve. Repair iptables or nft. */
    public static final String ESP_RULES_MISSING = "EspRulesMissing";

    /**
     * Fail: {@code --refuse-container-peers} cannot install its rules, so no new peer connects.
     * Repair iptables or nft.
     */
    public static final String PEER_RULES_MISSING = "PeerRulesMissing";

    /**
     * Warn: the Docker proxy refuses TCP clients until it knows dockerd's TLS settings. See
     * docs/operating/docker.md.
     */
    public static final String PROXY_TLS_UNKNOWN = "ProxyTlsUnknown";

    /** Warn: any TCP client of the proxy has root on the host. Add {@code --tlsverify}. */
    public static final String PROXY_UNAUTHENTICATED = "ProxyUnauthenticated";

    // Network policy
    // For most reason codes, the daemon lists at most ten policies or containers. A finding caused
    // by traffic lasts ten minutes. See docs/operating/policy.md.

    /** Fail: the policy file is missing, blank or cannot be loaded. The previous policies stay. */
    public static final String POLICY_FILE_REJECTED = "PolicyFileRejected";

    /**
     * Fail: a policy is ambiguous. It therefore allows nothing, and isolates every container that
     * it may have been meant for.
     */
    public static final String POLICY_INVALID = "PolicyInvalid";

    /** Warn: Kubernetes would reject a policy, but weaved enforces it as written. */
    public static final String POLICY_NONCONFORMING = "PolicyNonconforming";

    /** Warn: a part of a policy is valid, but has no effect. */
    public static final String POLICY_INEFFECTIVE = "PolicyIneffective";

    /** Fail: the cluster's {@code ClusterNetworkPolicy} objects cannot be read. */
    public static final String CLUSTER_POLICIES_UNREADABLE = "ClusterPoliciesUnreadable";

    /**
     * Warn: a container, or another device on the bridge such as a virtual machine, sent from an
     * address that is not its own. If the sender is a router, exempt it: see docs/security.md.
     */
    public static final String SOURCE_SPOOFED = "SourceSpoofed";

    /**
     * Warn: other software removed weaved's BPF programs or attached its own ahead of them, and the
     * daemon has restored them. Exclude the named interfaces from that software.
     */
    public static final String PROGRAM_RESTORED = "ProgramRestored";

    /**
     * Fail: another BPF program or tc filter stays ahead of weaved's program, or a qdisc prevents
     * attaching weaved's program. This is only a warning if network policy is not affected. Remove
     * the obstacle, or attach it behind weaved's program.
     */
    public static final String PROGRAM_DISPLACED = "ProgramDisplaced";

    /** Warn: weaved cannot identify a pod that Weave Net attached, and blocks it. Recreate it. */
    public static final String POD_UNIDENTIFIED = "PodUnidentified";

    /** Warn: a Kubernetes policy's selector allows a container that is not a pod of the cluster. */
    public static final String SELECTOR_MATCHES_OUTSIDER = "SelectorMatchesOutsider";

    /**
     * Warn: a policy allows only some backends of a service, but the client can also reach a
     * forbidden backend that is outside the pod network.
     */
    public static final String SERVICE_BACKEND_UNCHECKED = "ServiceBackendUnchecked";

    /**
     * Warn: a policy allows a service's backends, but not its ClusterIP. This node serves that
     * address itself, so the client is blocked. Allow the ClusterIP too.
     */
    public static final String SERVICE_ADDRESS_ON_NODE = "ServiceAddressOnNode";

    /**
     * Warn: egress rules select a container whose default route or DNS server is outside the
     * overlay. The rules do not apply to that traffic.
     */
    public static final String EGRESS_BYPASSES_POLICY = "EgressBypassesPolicy";

    /** Fail: this kernel cannot enforce {@code domainNames} rules, so they allow nothing. */
    public static final String DOMAIN_NAMES_UNSUPPORTED = "DomainNamesUnsupported";

    /** Warn: a container with {@code domainNames} rules queried an untrusted DNS server. */
    public static final String RESOLVER_UNTRUSTED = "ResolverUntrusted";

    /**
     * Fail: a Kubernetes service claims port 53 of a trusted DNS server's address. Answers from
     * that address therefore allow nothing in {@code domainNames} rules.
     */
    public static final String RESOLVER_ADDRESS_CLAIMED = "ResolverAddressClaimed";

    /** Warn: a {@code domainNames} rule could not allow all addresses of a DNS answer. */
    public static final String DNS_ANSWER_INCOMPLETE = "DnsAnswerIncomplete";

    /** Warn: a container's table of resolved addresses overflowed, so the oldest are blocked. */
    public static final String DOMAIN_ADDRESSES_EVICTED = "DomainAddressesEvicted";

    /**
     * Warn: some policies are only audited, not enforced. The message also names the hosts that
     * lack audit mode and would enforce these policies.
     */
    public static final String POLICIES_AUDITED = "PoliciesAudited";

    // Addresses
    // See docs/operating/addresses.md.

    /**
     * Fail: the daemon cannot restore an address of {@code weave expose}, because the address is in
     * use elsewhere. Release it there, or run {@code weave hide} on this host.
     */
    public static final String EXPOSE_WITHHELD = "ExposeWithheld";

    /** Warn: a neighbour has an {@code --ipv6-prefix} that this host lacks. */
    public static final String IPV6_PREFIX_MISMATCH = "Ipv6PrefixMismatch";

    /**
     * Warn or fail: containers get no IPv6, because the MTU is below 1280, the kernel lacks IPv6,
     * or the range does not fit {@code --ipv6-prefix}. This is a failure with {@code --ipv6-only}.
     */
    public static final String IPV6_UNAVAILABLE = "Ipv6Unavailable";

    // CNI
    // These findings do not affect the daemon's readiness. See docs/operating/cni.md.

    /**
     * Warn or fail: the plugin folder is read-only, full or {@code noexec}. This is only a warning
     * if an older plugin exists, or if only {@code loopback} is missing. After you remount the
     * folder, restart the daemon's pod.
     */
    public static final String CNI_PLUGIN_NOT_INSTALLED = "CniPluginNotInstalled";

    /**
     * Warn or fail: the folder of the CNI configuration is read-only or full. This is only a
     * warning if an older configuration file exists.
     */
    public static final String CNI_CONFIGURATION_NOT_WRITTEN = "CniConfigurationNotWritten";

    /** Fail: {@code 10-weave.conflist} was removed. Restart the daemon. */
    public static final String CNI_CONFIGURATION_MISSING = "CniConfigurationMissing";

    /**
     * Fail: {@code 10-weave.conflist} is unreadable, malformed or lacks {@code weave-net}. Correct
     * it, or delete it and restart the daemon.
     */
    public static final String CNI_CONFIGURATION_INVALID = "CniConfigurationInvalid";

    /**
     * Warn: runtimes use another CNI configuration file, because its name sorts first. Move that
     * file away, and recreate the containers. Multus's file is not reported.
     */
    public static final String CNI_CONFIGURATION_SHADOWED = "CniConfigurationShadowed";

    /**
     * Warn: a chained or IPAM plugin is not in {@code --cni-bin-dir}. Install it. If the plugin
     * {@code loopback} is unusable, delete it, and the daemon installs its own.
     */
    public static final String CNI_PLUGIN_MISSING = "CniPluginMissing";

    /**
     * Warn: {@code hostPort} has no effect. Install and chain {@code portmap}, and recreate those
     * containers.
     */
    public static final String HOST_PORTS_UNAVAILABLE = "HostPortsUnavailable";

    // Kubernetes
    // The daemon checks the first three every 5 minutes. See
    // docs/operating/kubernetes-reference.md.

    /** Warn: the cluster has network policies, but {@code --expect-npc} is not set. */
    public static final String POLICIES_NOT_ENFORCED = "PoliciesNotEnforced";

    /**
     * Warn: kubeadm's pod CIDR differs from weaved's address range, which disturbs service traffic.
     * Set {@code IPALLOC_RANGE} or {@code IPV6_PREFIX} before creating pods.
     */
    public static final String POD_RANGE_DIFFERS = "PodRangeDiffers";

    /**
     * Warn: the pod range overlaps the service range. Without kubeadm, the daemon compares the
     * addresses of up to 51 services instead. Set {@code IPALLOC_RANGE} before creating pods.
     */
    public static final String SERVICE_RANGE_OVERLAPS = "ServiceRangeOverlaps";

    /** Warn: a pod's annotation can take any address. Add {@code --address-annotations=range}. */
    public static final String ADDRESS_ANNOTATIONS_UNLIMITED = "AddressAnnotationsUnlimited";

    /**
     * Warn: the daemon cannot read the ConfigMap {@code weave-net}, which records the cluster's
     * security flags. Until it can, it applies all security flags of a new installation.
     */
    public static final String SAFEGUARDS_PROVISIONAL = "SafeguardsProvisional";

    // Only on the live page

    /** Fail: gossip reaches a host, but frames do not. Run {@code weave trace}. */
    public static final String NO_DATA_PATH = "NoDataPath";

    /** Warn: two hosts that share an address family have no connection, so traffic is relayed. */
    public static final String LINK_MISSING = "LinkMissing";

    /** Warn: TCP passes between two hosts, but UDP does not. */
    public static final String LINK_PENDING = "LinkPending";

    /** Warn: only one of two hosts advertises their connection. */
    public static final String LINK_ONE_SIDED = "LinkOneSided";

    private Reasons() {}
}
