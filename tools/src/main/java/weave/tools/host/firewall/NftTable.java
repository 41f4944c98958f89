package weave.tools.host.firewall;

import static weave.linux.netlink.NetfilterConstants.NFPROTO_INET;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV4;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV6;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.kernel.netfilter.BaseChain;

/**
 * The wanted content of an nftables table that belongs to weaved alone, such as {@code ip
 * weaved-host-weave}. How nft prints a rule depends on its version, so each rule carries a digest
 * of its text as a comment, and listings are compared by these.
 */
final class NftTable {
    private static final Pattern DIGEST = Pattern.compile(" comment \"(weaved:[0-9a-f]+)\"$");
    private static final Pattern HOOK = Pattern.compile("(type \\w+ hook \\w+) .*(policy \\w+);");
    private static final Pattern UNQUOTABLE = Pattern.compile("[\"*\\\\\\s]");

    private final Kind kind;
    private final IpFamily family;
    private final String name;

    /** The lines of each chain, its hook first. */
    private final Map<String, List<String>> chains = new LinkedHashMap<>();

    /** Each purpose has a table, because they are written at different times. */
    enum Kind {
        HOST,
        ESP,
        PEERS,
        PORTS,
        MULTICAST,
        DNS;

        String prefix() {
            return "weaved-" + name().toLowerCase(Locale.ROOT) + "-";
        }

        int family(IpFamily ip) {
            if (this == PEERS) {
                return NFPROTO_INET;
            }
            return ip == IpFamily.IPV4 ? NFPROTO_IPV4 : NFPROTO_IPV6;
        }
    }

    /**
     * An empty table.
     *
     * @param link the bridge or interface that it is for
     */
    NftTable(Kind kind, String link) {
        this(kind, IpFamily.IPV4, link);
    }

    NftTable(Kind kind, IpFamily family, String link) {
        this.family = family;
        this.kind = kind;
        // nft cannot quote a table's name. No interface name has a slash.
        name =
                kind.prefix()
                        + Pattern.compile("[^A-Za-z0-9_.-]")
                                .matcher(link)
                                .replaceAll(c -> "/%x/".formatted(c.group().codePointAt(0)));
    }

    /**
     * Whether the chain is in a table of any weaved that leaves traffic between containers and
     * unencrypted VXLAN alone, apart from its masquerading. Rules that others add there are removed
     * again. Published ports depend on conntrack, so their table is analysed like any other.
     */
    static boolean owns(BaseChain chain) {
        IpFamily ip = chain.family() == NFPROTO_IPV6 ? IpFamily.IPV6 : IpFamily.IPV4;
        return Stream.of(Kind.HOST, Kind.ESP, Kind.PEERS)
                .anyMatch(kind ->
                        chain.family() == kind.family(ip)
                                && chain.table().startsWith(kind.prefix()));
    }

    /** An interface's name as the operand of a rule. */
    static String quote(String link) {
        if (UNQUOTABLE.matcher(link).find()) {
            throw new FirewallException("nft cannot match the interface name " + link);
        }
        return '"' + link + '"';
    }

    /**
     * Adds a base chain with the policy accept.
     *
     * @param hook such as {@code filter hook input priority 0}
     * @param rules new ones, or from {@link #rulesIn}; duplicates are left out
     */
    NftTable chain(String chain, String hook, List<String> rules) {
        Map<String, String> byDigest = new LinkedHashMap<>();
        rules.stream()
                .map(NftTable::withDigest)
                .forEach(rule -> byDigest.putIfAbsent(essence(rule), rule));
        List<String> lines = new ArrayList<>(List.of("type " + hook + "; policy accept;"));
        lines.addAll(byDigest.values());
        chains.put(chain, lines);
        return this;
    }

    boolean isEmpty() {
        return chains.isEmpty();
    }

    /** Whether the calling thread's network namespace has a table of this name. Runs no program. */
    boolean exists() {
        return BaseChain.of(kind.family(family)).stream()
                .anyMatch(chain -> chain.table().equals(name));
    }

    /** The table in nft's syntax. */
    String definition() {
        return chains.entrySet().stream()
                .map(chain -> block(chain.getKey(), chain.getValue()))
                .collect(Collectors.joining("", "table " + this + " {\n", "}\n"));
    }

    private static String block(String chain, List<String> lines) {
        return "chain " + chain + " {\n" + String.join("\n", lines) + "\n}\n";
    }

    /** Whether the output of {@code nft list table} shows exactly this table. */
    boolean matches(String listing) {
        return essences(listing).equals(essences(definition()));
    }

    /** The rules of a chain that a weaved has written, from the output of nft. */
    static List<String> rulesIn(String listing, String chain) {
        return listing.lines()
                .map(String::strip)
                .dropWhile(line -> !line.equals("chain " + chain + " {"))
                .takeWhile(line -> !line.equals("}"))
                .filter(line -> DIGEST.matcher(line).find())
                .toList();
    }

    private static String withDigest(String rule) {
        if (DIGEST.matcher(rule).find()) {
            return rule;
        }
        UUID digest = UUID.nameUUIDFromBytes(rule.getBytes(StandardCharsets.UTF_8));
        return "%s comment \"weaved:%016x\"".formatted(rule, digest.getLeastSignificantBits());
    }

    private static List<String> essences(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .map(NftTable::essence)
                .toList();
    }

    /** The part of a line that all versions of nft print alike. */
    private static String essence(String line) {
        Matcher digest = DIGEST.matcher(line);
        return digest.find() ? digest.group(1) : HOOK.matcher(line).replaceFirst("$1 $2");
    }

    /** Family and name, as nft's commands take them. */
    @Override
    public String toString() {
        return (kind.family(family) == NFPROTO_INET ? "inet" : family.keyword()) + " " + name;
    }
}
