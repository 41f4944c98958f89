package weave.tools.host.firewall;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The rules on the host, the same as Weave Net's, in the same chains: scripts and firewalls know
 * them.
 *
 * <pre>
 *   filter  INPUT         keep others from the control port that loopback has
 *           FORWARD       what comes from or goes to the bridge; bridged frames pass
 *                         DOCKER-USER first, if that exists
 *           WEAVE-EXPOSE  one for each exposed network
 *   nat     POSTROUTING   to WEAVE
 *           WEAVE         one for each network that is not to be masqueraded, and then
 *                         three for each exposed network that is
 *   all     WEAVE-CANARY  empty; for scripts that look whether somebody flushed the rules
 * </pre>
 *
 * <p>Where several daemons have a bridge each, they have these chains in common. The rules in them
 * of any bridge but Weave Net's, {@code weave}, say whose they are in a comment, so that nobody
 * takes another's for his own: {@code -d 10.32.0.0/12 -m comment --comment weaved-br1 -j ACCEPT}.
 *
 * @param bridge ours
 * @param controlPort of HTTP on 127.0.0.1, or 0 if it is not served there
 * @param docker Docker's bridge, or {@code null}
 * @param overlayPort of the mesh
 * @param exposed networks of the bridge's own addresses
 * @param unmasqueraded networks of containers of this host that are to see who calls them
 * @param family of all these networks
 */
public record HostRules(
        String bridge,
        int controlPort,
        DockerBridge docker,
        int overlayPort,
        Collection<ExposedNetwork> exposed,
        Collection<String> unmasqueraded,
        IpFamily family)
        implements RuleSet {
    private static final String CANARY = "WEAVE-CANARY";
    private static final String EXPOSE = "WEAVE-EXPOSE";
    private static final String WEAVE = "WEAVE";
    private static final String DOCKER_USER = "DOCKER-USER";
    private static final Pattern JUMP = Pattern.compile("-o (\\S+) -j " + EXPOSE);
    private static final Pattern WHOSE = Pattern.compile("--comment \"?weaved-([^\\s\"]+)");
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_-]+");
    private static final Pattern REFUSING_JUMP =
            Pattern.compile(
                    "-m conntrack --ctstate NEW -m comment --comment \"kubernetes [a-z -]+\""
                            + " -j KUBE-(SERVICES|EXTERNAL-SERVICES|PROXY-FIREWALL)");
    private static final String UNMARKED = "weave";
    private static final String ACCEPT_REPLIES =
            " -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT";
    private static final String UNLESS_ESTABLISHED =
            " -m conntrack ! --ctstate RELATED,ESTABLISHED";
    static final String BLOCK_CONTROL_PORT =
            " -m comment --comment \"Block non-local access to Weave Net control port\" -j DROP";

    /** Docker's bridge and its address; empty for IPv6, whose rules cover all its addresses. */
    record DockerBridge(String name, String address) {}

    /**
     * A network that the host has an address of.
     *
     * @param cidr such as {@code 10.32.0.0/12}, with nothing behind the prefix
     * @param masqueraded whether the host stands in for those on its other side
     */
    public record ExposedNetwork(String cidr, boolean masqueraded) {}

    @Override
    public List<WantedTable> tables() {
        return List.of(filter(), nat(), mangle());
    }

    /**
     * The same for a host without iptables. It has no accepting rules: in nftables they would not
     * override a drop in another table.
     */
    @Override
    public NftTable nftTable() {
        List<String> forward = new ArrayList<>();
        if (docker != null) {
            String from = "iifname " + NftTable.quote(docker.name);
            forward.add(from + " oifname " + NftTable.quote(bridge) + " drop");
        }
        return nftInputTable()
                .chain("forward", "filter hook forward priority 0", forward)
                .chain("postrouting", "nat hook postrouting priority 100", nftMasquerading());
    }

    /** Only the rules in INPUT, which protect the daemon's ports. They need no NAT table. */
    WantedTable inputTable() {
        return new WantedTable(
                "filter", true, Map.of(), Map.of(), Map.of("INPUT", input()), Sharing.NONE);
    }

    @Override
    public boolean acceptsIn(String table) {
        return table.equals("filter");
    }

    @Override
    public boolean isAlwaysRetried() {
        return false;
    }

    /** Only the rules that block Docker's bridge from the mesh ports. */
    record InputOnly(HostRules all) implements RuleSet {
        @Override
        public List<WantedTable> tables() {
            return List.of(all.inputTable());
        }

        @Override
        public NftTable nftTable() {
            return all.nftInputTable();
        }

        @Override
        public boolean isAlwaysRetried() {
            return false;
        }
    }

    /** {@link #inputTable} for a host without iptables. */
    private NftTable nftInputTable() {
        List<String> input = new ArrayList<>();
        if (docker != null) {
            String from = "iifname " + NftTable.quote(docker.name);
            String toHost = from + (docker.address.isEmpty() ? "" : " ip daddr " + docker.address);
            input.add(toHost + " tcp dport " + overlayPort + " drop");
            input.add(toHost + " udp dport " + overlayPort + " drop");
            input.add(toHost + " udp dport " + (overlayPort + 1) + " drop");
        }
        if (controlPort != 0) {
            input.add("iifname != \"lo\" ip daddr 127.0.0.1 tcp dport " + controlPort + " drop");
        }
        return new NftTable(NftTable.Kind.HOST, family, bridge)
                .chain("input", "filter hook input priority 0", input);
    }

    private List<String> nftMasquerading() {
        String from = family.keyword() + " saddr ";
        String to = family.keyword() + " daddr ";
        List<String> rules = new ArrayList<>();
        unmasqueraded.forEach(cidr -> rules.add(to + cidr + " return"));
        for (ExposedNetwork network : exposed) {
            if (network.masqueraded) {
                String cidr = network.cidr;
                rules.add(from + cidr + " " + to + family.multicast() + " return");
                rules.add(from + "!= " + cidr + " " + to + cidr + " masquerade");
                rules.add(from + cidr + " " + to + "!= " + cidr + " masquerade");
            }
        }
        return rules;
    }

    static boolean isInstalled(SavedRules table) {
        return table.hasChain(CANARY);
    }

    /** The bridges whose rules are in the filter table, be they of this daemon or not. */
    static Set<String> bridges(SavedRules filter) {
        return bridges(filter.rules("FORWARD"));
    }

    private static Set<String> bridges(List<String> forward) {
        return forward.stream()
                .map(JUMP::matcher)
                .filter(Matcher::matches)
                .map(jump -> jump.group(1))
                .collect(Collectors.toSet());
    }

    /**
     * Of the rules of a chain through which bridged frames come, those that daemons like this one
     * have made: they let such frames of any daemon's bridge pass.
     *
     * @param dockerBridge the name that Docker's bridge has if there is one
     */
    static Set<String> ours(SavedRules saved, String table, String chain, String dockerBridge) {
        if (table.equals("nat") && chain.equals("POSTROUTING")) {
            return Set.of("-j " + WEAVE);
        }
        if (!table.equals("filter") || !chain.equals("FORWARD")) {
            return Set.of();
        }
        DockerBridge docker = new DockerBridge(dockerBridge, "");
        return bridges(saved).stream()
                .flatMap(one -> forward(one, docker).stream())
                .filter(rule -> !isDockerUserJump(rule))
                .collect(Collectors.toSet());
    }

    private static boolean isDockerUserJump(String rule) {
        return rule.endsWith(" -j " + DOCKER_USER);
    }

    /**
     * Whether a rule in another's chain is due. The jump to the operator's chain is possible only
     * once Docker has created that. Rules that switch on conntrack or NAT for all of the host's
     * packets wait until they have an effect.
     *
     * @param own our chains in that table, with their rules
     */
    static boolean canBeAdded(String rule, SavedRules saved, Map<String, List<String>> own) {
        if (isDockerUserJump(rule)) {
            return saved.hasChain(DOCKER_USER);
        }
        if (rule.endsWith(ACCEPT_REPLIES)) {
            return !own.getOrDefault(EXPOSE, List.of()).isEmpty() || mayDrop(saved, rule);
        }
        if (rule.equals("-j " + WEAVE)) {
            return !own.getOrDefault(WEAVE, List.of()).isEmpty();
        }
        if (rule.endsWith(BLOCK_CONTROL_PORT)) {
            // The form of Weave Net and of earlier releases counts, and is removed by a reset.
            return !rule.contains(UNLESS_ESTABLISHED)
                    && !saved.rules("INPUT").contains(withConntrack(rule));
        }
        return true;
    }

    /** Also true once the accepting rule is there, which then stays in its place. */
    private static boolean mayDrop(SavedRules filter, String accepting) {
        List<String> forward = filter.rules("FORWARD");
        Set<String> ours = ours(filter, "filter", "FORWARD", "");
        return filter.drops("FORWARD") || forward.contains(accepting) || !ours.containsAll(forward);
    }

    private static String withConntrack(String blocking) {
        return blocking.replace(BLOCK_CONTROL_PORT, UNLESS_ESTABLISHED + BLOCK_CONTROL_PORT);
    }

    /**
     * kube-proxy's jumps to the chains that refuse connections to services, which must precede our
     * accepting rules. They are moved, never copied: kube-proxy looks only for their presence, and
     * could not delete a chain to which a rule of ours refers.
     */
    static List<String> refusingJumps(SavedRules saved, String table, String chain) {
        return table.equals("filter") && chain.equals("FORWARD")
                ? saved.rules(chain).stream().filter(REFUSING_JUMP.asMatchPredicate()).toList()
                : List.of();
    }

    /** The rule in FORWARD that lets frames pass that a bridge passes on. */
    static String accepting(String bridge) {
        return "-i " + bridge + " -o " + bridge + " -j ACCEPT";
    }

    /** What is this bridge's alone, where somebody else needs the chains. */
    public List<WantedTable> unshared() {
        Sharing shared = sharing().keepingChains();
        return List.of(
                new WantedTable(
                        "filter",
                        true,
                        Map.of(EXPOSE, List.of()),
                        Map.of("FORWARD", forward(bridge, docker)),
                        Map.of("INPUT", input()),
                        shared),
                new WantedTable("nat", true, Map.of(WEAVE, List.of()), Map.of(), Map.of(), shared));
    }

    private Sharing sharing() {
        return new Sharing(rule -> !whose(rule).equals(bridge), this::ofOthers, false);
    }

    /** The bridge that a rule in our chains belongs to. */
    static String whose(String rule) {
        Matcher whose = WHOSE.matcher(rule);
        return whose.find() ? whose.group(1) : UNMARKED;
    }

    /** Of the rules in FORWARD, those for other bridges. */
    private Set<String> ofOthers(List<String> forward) {
        return bridges(forward).stream()
                .filter(other -> !other.equals(bridge))
                .flatMap(other -> forward(other, docker).stream())
                .collect(Collectors.toSet());
    }

    /** Between the match and the target of a rule; nothing for Weave Net's own bridge. */
    private String mark() {
        return mark(bridge);
    }

    /** The same for any bridge. */
    static String mark(String bridge) {
        if (bridge.equals(UNMARKED)) {
            return "";
        }
        String comment = "weaved-" + bridge;
        boolean isPlain = PLAIN.matcher(comment).matches();
        return " -m comment --comment " + (isPlain ? comment : '"' + comment + '"');
    }

    private WantedTable filter() {
        Map<String, List<String>> chains = new LinkedHashMap<>();
        chains.put(CANARY, List.of());
        chains.put(
                EXPOSE,
                exposed.stream()
                        .map(network -> "-d " + network.cidr + mark() + " -j ACCEPT")
                        .distinct()
                        .toList());
        return new WantedTable(
                "filter",
                true,
                chains,
                Map.of("FORWARD", forward(bridge, docker)),
                Map.of("INPUT", input()),
                sharing());
    }

    private static List<String> forward(String bridge, DockerBridge docker) {
        List<String> rules = new ArrayList<>();
        if (docker != null) {
            rules.add("-i " + docker.name + " -o " + bridge + " -j DROP");
        }
        rules.add("-i " + bridge + " -o " + bridge + " -j " + DOCKER_USER);
        rules.add(accepting(bridge));
        rules.add("-o " + bridge + " -j " + EXPOSE);
        rules.add("-i " + bridge + " ! -o " + bridge + " -j ACCEPT");
        rules.add("-o " + bridge + ACCEPT_REPLIES);
        return rules;
    }

    private List<String> input() {
        List<String> rules = new ArrayList<>();
        if (docker != null) {
            String to = docker.address.isEmpty() ? "" : "-d " + docker.address + "/32 ";
            String from = to + "-i " + docker.name + " -p ";
            rules.add(from + "tcp -m tcp --dport " + overlayPort + " -j DROP");
            rules.add(from + "udp -m udp --dport " + overlayPort + " -j DROP");
            rules.add(from + "udp -m udp --dport " + (overlayPort + 1) + " -j DROP");
        }
        if (docker != null && !docker.address.isEmpty()) {
            rules.add("-i " + docker.name + " -p udp -m udp --dport 53 -j ACCEPT");
            rules.add("-i " + docker.name + " -p tcp -m tcp --dport 53 -j ACCEPT");
        }
        if (controlPort != 0) {
            String blocking =
                    "-d 127.0.0.1/32 -p tcp -m tcp --dport "
                            + controlPort
                            + " -m addrtype ! --src-type LOCAL"
                            + BLOCK_CONTROL_PORT;
            rules.add(blocking);
            rules.add(withConntrack(blocking));
        }
        return rules;
    }

    private WantedTable nat() {
        List<String> weave = new ArrayList<>();
        unmasqueraded.forEach(cidr -> weave.add("-d " + cidr + mark() + " -j RETURN"));
        exposed.stream()
                .filter(ExposedNetwork::masqueraded)
                .map(ExposedNetwork::cidr)
                .distinct()
                .forEach(cidr -> {
                    weave.add("-s " + cidr + " -d " + family.multicast() + mark() + " -j RETURN");
                    weave.add("! -s " + cidr + " -d " + cidr + mark() + " -j MASQUERADE");
                    weave.add("-s " + cidr + " ! -d " + cidr + mark() + " -j MASQUERADE");
                });
        Map<String, List<String>> chains = new LinkedHashMap<>();
        chains.put(CANARY, List.of());
        chains.put(WEAVE, weave);
        return new WantedTable(
                "nat",
                true,
                chains,
                Map.of(),
                Map.of("POSTROUTING", List.of("-j " + WEAVE)),
                sharing());
    }

    private static WantedTable mangle() {
        return new WantedTable(
                "mangle", false, Map.of(CANARY, List.of()), Map.of(), Map.of(), Sharing.NONE);
    }
}
