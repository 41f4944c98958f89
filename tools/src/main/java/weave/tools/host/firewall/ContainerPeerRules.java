package weave.tools.host.firewall;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import weave.core.fastdp.VxlanLayout;

/**
 * The rules that drop packets from containers to the mesh's ports, of this host and of others. They
 * are the same for IPv4 and IPv6; the kernel's VXLAN device listens on both.
 *
 * <pre>
 *   mangle  INPUT, FORWARD   to WEAVE-PEERS, or to WEAVE-PEERS-bridge for any bridge but "weave"
 *           WEAVE-PEERS      out by a container bridge: return
 *                            in by a container bridge, to a mesh port: drop
 *                            in by a container bridge, UDP from the mesh's port: drop
 * </pre>
 *
 * <p>During a failover sleeve also receives at its lanes' ports, but only from a neighbour's mesh
 * port. Masquerading would give a container's datagram that source.
 *
 * <p>The mangle table sees the port after DNAT, and no ACCEPT that Docker or kube-proxy puts at the
 * top of the filter table overrides it. The rules are stateless: conntrack would take a datagram
 * with a neighbour's forged address for part of that neighbour's flow.
 *
 * @param bridge ours
 * @param containerBridges all bridges of containers, ours included
 * @param port of the mesh
 */
record ContainerPeerRules(String bridge, Collection<String> containerBridges, int port)
        implements RuleSet {
    static final String TABLE = "mangle";

    private static final String CHAIN = "WEAVE-PEERS";
    private static final Pattern JUMP = Pattern.compile("-j " + CHAIN + "(-\\S+)?");
    private static final int PORT_MAX = 65_535;

    /** Whether a rule is any daemon's jump to its chain. Bridged frames pass these chains. */
    static boolean isJump(String rule) {
        return JUMP.matcher(rule).matches();
    }

    String chain() {
        return bridge.equals("weave") ? CHAIN : CHAIN + "-" + bridge;
    }

    @Override
    public List<WantedTable> tables() {
        return List.of(table());
    }

    WantedTable table() {
        List<String> rules = new ArrayList<>();
        containerBridges.forEach(name -> rules.add("-o " + name + " -j RETURN"));
        String udpPorts = udpPorts(":");
        for (String name : containerBridges) {
            rules.add("-i " + name + " -p tcp -m tcp --dport " + port + " -j DROP");
            rules.add("-i " + name + " -p udp -m udp --dport " + udpPorts + " -j DROP");
            rules.add("-i " + name + " -p udp -m udp --sport " + port + " -j DROP");
        }
        Map<String, List<String>> first = new LinkedHashMap<>();
        first.put("INPUT", List.of(jump()));
        first.put("FORWARD", List.of(jump()));
        Sharing sharing = new Sharing(_ -> false, this::allowedAbove, false);
        return new WantedTable(TABLE, true, Map.of(chain(), rules), first, Map.of(), sharing);
    }

    /** The same for a host without iptables, in one table for IPv4 and IPv6. */
    @Override
    public NftTable nftTable() {
        List<String> rules = new ArrayList<>();
        containerBridges.forEach(name -> rules.add("oifname " + NftTable.quote(name) + " return"));
        for (String name : containerBridges) {
            String from = "iifname " + NftTable.quote(name);
            rules.add(from + " tcp dport " + port + " drop");
            rules.add(from + " udp dport " + udpPorts("-") + " drop");
            rules.add(from + " udp sport " + port + " drop");
        }
        return new NftTable(NftTable.Kind.PEERS, bridge)
                .chain("input", "filter hook input priority -150", rules)
                .chain("forward", "filter hook forward priority -150", rules);
    }

    private String udpPorts(String separator) {
        int vxlanPort = port + VxlanLayout.PORT_OFFSET;
        return vxlanPort > PORT_MAX ? Integer.toString(port) : port + separator + vxlanPort;
    }

    private String jump() {
        return "-j " + chain();
    }

    /** Rules that also claim the top of a chain, and accept nothing. */
    private Set<String> allowedAbove(List<String> rules) {
        return rules.stream()
                .filter(rule -> isJump(rule) || rule.endsWith("-j WEAVE-IPSEC-IN"))
                .filter(rule -> !rule.equals(jump()))
                .collect(Collectors.toSet());
    }
}
