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
 *           WEAVE-PEERS      in by a container bridge: go to WEAVE-MESH
 *           WEAVE-MESH       out by a container bridge: return
 *                            to a mesh port, or UDP from the mesh's port: drop
 * </pre>
 *
 * <p>Every tunnel packet passes the first chain, so that has only one rule for each bridge.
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
    private static final String DROPPING_CHAIN = "WEAVE-MESH";
    private static final Pattern JUMP = Pattern.compile("-j " + CHAIN + "(-\\S+)?");
    private static final int PORT_MAX = 65_535;

    /** Whether a rule is any daemon's jump to its chain. Bridged frames pass these chains. */
    static boolean isJump(String rule) {
        return JUMP.matcher(rule).matches();
    }

    String chain() {
        return ofBridge(CHAIN);
    }

    private String ofBridge(String chain) {
        return bridge.equals("weave") ? chain : chain + "-" + bridge;
    }

    @Override
    public List<WantedTable> tables() {
        return List.of(table());
    }

    WantedTable table() {
        List<String> rules = new ArrayList<>();
        containerBridges.forEach(name -> rules.add("-o " + name + " -j RETURN"));
        rules.add("-p tcp -m tcp --dport " + port + " -j DROP");
        rules.add("-p udp -m udp --dport " + udpPorts(":") + " -j DROP");
        rules.add("-p udp -m udp --sport " + port + " -j DROP");
        String dropping = ofBridge(DROPPING_CHAIN);
        // A chain must exist before the rules that refer to it.
        Map<String, List<String>> chains = new LinkedHashMap<>();
        chains.put(dropping, rules);
        chains.put(
                chain(),
                containerBridges.stream().map(name -> "-i " + name + " -g " + dropping).toList());
        Map<String, List<String>> first = new LinkedHashMap<>();
        first.put("INPUT", List.of(jump()));
        first.put("FORWARD", List.of(jump()));
        Sharing sharing = new Sharing(_ -> false, this::allowedAbove, false);
        return new WantedTable(TABLE, true, chains, first, Map.of(), sharing);
    }

    /** The same for a host without iptables, in one table for IPv4 and IPv6. */
    @Override
    public NftTable nftTable() {
        List<String> rules = new ArrayList<>();
        String bridges =
                containerBridges.stream()
                        .map(NftTable::quote)
                        .collect(Collectors.joining(", ", "{ ", " }"));
        rules.add("iifname != " + bridges + " return");
        rules.add("oifname " + bridges + " return");
        rules.add("tcp dport " + port + " drop");
        rules.add("udp dport " + udpPorts("-") + " drop");
        rules.add("udp sport " + port + " drop");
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
