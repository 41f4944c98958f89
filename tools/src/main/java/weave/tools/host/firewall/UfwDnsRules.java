package weave.tools.host.firewall;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;

/**
 * Lets containers reach the DNS server on a host with ufw. {@link HostRules} already accepts their
 * forwarded traffic. One thread at a time; methods throw {@link FirewallException} if they fail.
 *
 * <pre>
 *   filter  ufw-after-input   to WEAVE-DNS: after the operator's rules, before ufw logs or rejects
 *           INPUT             to WEAVE-DNS, for the moment after ufw has flushed its own chains
 *           WEAVE-DNS         accepts the DNS port from our bridge, and from the other container
 *                             bridges at the address of Docker's
 * </pre>
 */
public final class UfwDnsRules {
    /** The chain of the bridge {@code weave}; those of other bridges have a suffix. */
    public static final String CHAIN = "WEAVE-DNS";

    private final HostState host;
    private final ContainerBridges bridges;
    private final Map<IpFamily, RuleKeeper> keepers = new LinkedHashMap<>();

    private record Rules(WantedTable table) implements RuleSet {
        @Override
        public List<WantedTable> tables() {
            return List.of(table);
        }

        @Override
        public NftTable nftTable() {
            throw new FirewallException("ufw's rules cannot be changed without iptables");
        }
    }

    public UfwDnsRules(HostState host, ContainerBridges bridges) {
        this.host = host;
        this.bridges = bridges;
        for (IpFamily family : IpFamily.values()) {
            if (family.isInKernel()) {
                keepers.put(
                        family,
                        new RuleKeeper(
                                host,
                                NftTable.Kind.HOST,
                                family,
                                bridges.bridge(),
                                Iptables::ofHost));
            }
        }
    }

    /** Whether this table has the rules of the bridge's daemon. */
    public boolean areIn(SavedRules filter) {
        return filter.hasChain(chain());
    }

    /** Installs or repairs the rules; returns whether that changed any. */
    public boolean install(int port) {
        boolean hasWritten = false;
        for (IpFamily family : keepers.keySet()) {
            RuleKeeper keeper = keepers.get(family);
            keeper.select();
            Optional<Iptables> iptables = keeper.iptables();
            if (iptables.isPresent()) {
                boolean hasUfw = iptables.get().save("filter").hasChain(ufwChain(family));
                WantedTable table = table(family, accepting(family, port), hasUfw);
                hasWritten |= !keeper.write(new Rules(table)).isEmpty();
            }
        }
        return hasWritten;
    }

    /** Removes the rules; returns what is left, a line each. */
    public List<String> remove() {
        // IPv4 comes last, because its chain shows that there is something to remove.
        return Iptables.ofHost().stream()
                .flatMap(ipv4 ->
                        List.copyOf(keepers.keySet()).reversed().stream()
                                .flatMap(family -> remove(family.programs(ipv4), family).stream()))
                .toList();
    }

    private List<String> remove(Iptables iptables, IpFamily family) {
        return iptables.isInstalled()
                ? iptables.tryRemove(table(family, List.of(), true))
                : List.of();
    }

    private String chain() {
        return bridges.bridge().equals("weave") ? CHAIN : CHAIN + "-" + bridges.bridge();
    }

    private static String ufwChain(IpFamily family) {
        return family == IpFamily.IPV4 ? "ufw-after-input" : "ufw6-after-input";
    }

    private WantedTable table(IpFamily family, List<String> rules, boolean hasUfw) {
        List<String> jump = List.of("-j " + chain());
        Map<String, List<String>> last =
                hasUfw ? Map.of("INPUT", jump, ufwChain(family), jump) : Map.of("INPUT", jump);
        return new WantedTable(
                "filter", true, Map.of(chain(), rules), Map.of(), last, Sharing.NONE);
    }

    private List<String> accepting(IpFamily family, int port) {
        HostSnapshot now = host.snapshot();
        List<String> matches = new ArrayList<>(List.of("-i " + bridges.bridge()));
        List<InetAddress> servers =
                now.routableAddresses(bridges.dockerBridge()).stream()
                        .filter(one -> IpFamily.of(one) == family)
                        .toList();
        for (InetAddress server : servers) {
            bridges.names(now).stream()
                    .skip(1)
                    .forEach(name ->
                            matches.add("-d " + IpFamily.hostPrefix(server) + " -i " + name));
        }
        List<String> rules = new ArrayList<>();
        for (String match : matches) {
            rules.add(match + " -p udp -m udp --dport " + port + " -j ACCEPT");
            rules.add(match + " -p tcp -m tcp --dport " + port + " -j ACCEPT");
        }
        return rules;
    }
}
