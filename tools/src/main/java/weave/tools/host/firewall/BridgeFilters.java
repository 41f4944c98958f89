package weave.tools.host.firewall;

import static weave.linux.netlink.NetfilterConstants.NFPROTO_ARP;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_BRIDGE;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_INET;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV4;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV6;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_NETDEV;
import static weave.linux.netlink.NetfilterConstants.NF_INET_INGRESS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.netfilter.BaseChain;
import weave.kernel.netfilter.BridgeNetfilter;
import weave.linux.LinuxException;
import weave.tools.host.firewall.analysis.HostFacts;
import weave.tools.host.firewall.rules.AddressSpan;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;

/**
 * Classifies the rules that frames meet when a bridge forwards them. Rules for the host's own
 * traffic do not count: that always crosses the bridge.
 *
 * <pre>
 *   nftables    family bridge; netdev and ingress on a bridge, a veth or a TAP: always foreign
 *   ebtables    legacy: always foreign
 *   if bridge-nf-call-iptables is on     PREROUTING, FORWARD and POSTROUTING of IPv4, by content
 *   if bridge-nf-call-ip6tables is on    the same of IPv6
 *   if bridge-nf-call-arptables is on    FORWARD of ARP: always foreign
 * </pre>
 *
 * <p>Unreadable rules count as foreign. One thread.
 */
public final class BridgeFilters implements WatchedFilters {
    private static final long MULTIPLIER = 1_000_003;
    private static final Path TCP_LOOSE = Path.of("/proc/sys/net/netfilter/nf_conntrack_tcp_loose");
    private static final String STRICT_CONNTRACK =
            "net.netfilter.nf_conntrack_tcp_loose is 0, so a TCP connection that bypassed the"
                    + " bridge could not return to it";

    private final HostState host;
    private final String bridge;
    private final String dockerBridge;
    private final Optional<AddressSpan> range;
    private final ConfirmedVerdict verdict = new ConfirmedVerdict(this::read, RulesMark::now);

    /**
     * @param bridge ours
     * @param dockerBridge the name that Docker's bridge has if there is one
     * @param range from which containers' addresses are allocated
     */
    public BridgeFilters(HostState host, String bridge, String dockerBridge, Optional<Cidr> range) {
        this.host = host;
        this.bridge = bridge;
        this.dockerBridge = dockerBridge;
        this.range = range.map(cidr -> AddressSpan.of(cidr.address(), cidr.prefixLength()));
    }

    @Override
    public FilterVerdict verdict() {
        return verdict.read();
    }

    @Override
    public long mark(long rules) {
        try {
            long settings = settingsMark(BridgeNetfilter.of(bridge));
            return (settings * MULTIPLIER + HostInspector.mark(host.snapshot())) * MULTIPLIER
                    + rules;
        } catch (LinuxException | IOException unknown) {
            // Then everything is looked at each time.
            return System.nanoTime();
        }
    }

    /** The part of the {@link #mark} whose changes the kernel does not announce. */
    public static long sysctlMark() {
        try {
            return settingsMark(BridgeNetfilter.ofNamespace());
        } catch (IOException _) {
            return System.nanoTime();
        }
    }

    private static long settingsMark(BridgeNetfilter calls) throws IOException {
        return calls.hashCode() * 2L + (isStrict() ? 1 : 0);
    }

    /** The mark of legacy IPv4 tables misses a rule that is replaced by one of the same size. */
    @Override
    public boolean hasUnmarked() {
        return (verdict.isStandard() && RulesMark.hasSilent())
                || !Iptables.legacyTablesOfIpv6().isEmpty()
                || !Iptables.legacyTablesOfArp().isEmpty()
                || LegacyEbtables.isLoaded();
    }

    private FilterVerdict read() {
        try {
            HostSnapshot now = host.snapshot();
            Optional<Link> link = now.link(bridge);
            if (link.isEmpty()) {
                return FilterVerdict.foreign(UNREADABLE + "bridge " + bridge + " is gone");
            }
            BridgeNetfilter calls = BridgeNetfilter.of(bridge);
            Optional<String> reason =
                    ofFrames(now).or(() -> calls.arptables() ? ofArp() : Optional.empty());
            if (reason.isPresent()) {
                return FilterVerdict.foreign(reason.get());
            }
            HostFacts facts = HostInspector.read(now, link.get(), range);
            return ofPackets(calls, facts);
        } catch (LinuxException | FirewallException | IOException unknown) {
            return FilterVerdict.foreign(UNREADABLE + unknown.getMessage());
        }
    }

    private FilterVerdict ofPackets(BridgeNetfilter calls, HostFacts facts) throws IOException {
        try (PacketRules rules = new PacketRules(calls, facts, dockerBridge)) {
            FilterVerdict found = rules.verdict();
            return found.rules() != BridgeRules.FOREIGN && rules.meetsOthersRules() && isStrict()
                    ? FilterVerdict.foreign(STRICT_CONNTRACK)
                    : found;
        }
    }

    /** Whether conntrack refuses to pick up a TCP connection whose handshake it has not seen. */
    private static boolean isStrict() throws IOException {
        try {
            return Files.readString(TCP_LOOSE).strip().equals("0");
        } catch (NoSuchFileException withoutConntrack) {
            return false;
        }
    }

    private static Optional<String> ofFrames(HostSnapshot now) {
        return decidingIn(NFPROTO_BRIDGE)
                .map(chain -> "nftables has rules for bridged frames in " + text(chain))
                .or(() -> onDevices(now))
                .or(LegacyEbtables::trouble);
    }

    /** A chain that frames of single devices come to, before the bridge has them. */
    private static Optional<String> onDevices(HostSnapshot now) {
        List<BaseChain> chains = new ArrayList<>(BaseChain.of(NFPROTO_NETDEV));
        BaseChain.of(NFPROTO_INET).stream()
                .filter(chain -> chain.hook() == NF_INET_INGRESS)
                .forEach(chains::add);
        return chains.stream()
                .filter(BaseChain::decides)
                .filter(chain ->
                        chain.others()
                                || chain.devices().stream().anyMatch(name -> isPort(now, name)))
                .findFirst()
                .map(chain -> "nftables has rules for a port in " + text(chain));
    }

    /** Which bridge a veth is on may change any time. */
    private static boolean isPort(HostSnapshot now, String name) {
        return now.link(name)
                .filter(link -> Set.of("veth", "bridge", "tun").contains(link.kind()))
                .isPresent();
    }

    private static Optional<String> ofArp() {
        String setting = "bridge-nf-call-arptables is on, and ";
        return decidingIn(NFPROTO_ARP)
                .map(BridgeFilters::text)
                .or(() ->
                        Iptables.legacyTablesOfArp().isEmpty()
                                ? Optional.empty()
                                : Optional.of("arptables-legacy"))
                .map(where -> setting + where + " has rules");
    }

    private static Optional<BaseChain> decidingIn(int family) {
        return BaseChain.of(family).stream()
                .filter(chain -> chain.decides() && PacketRules.BRIDGED.contains(chain.hook()))
                .findFirst();
    }

    static String text(BaseChain chain) {
        String family =
                switch (chain.family()) {
                    case NFPROTO_BRIDGE -> "bridge";
                    case NFPROTO_NETDEV -> "netdev";
                    case NFPROTO_INET -> "inet";
                    case NFPROTO_IPV4 -> "ip";
                    case NFPROTO_IPV6 -> "ip6";
                    default -> "arp";
                };
        return "chain " + chain.name() + " of table " + family + " " + chain.table();
    }
}
