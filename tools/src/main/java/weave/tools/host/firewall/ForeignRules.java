package weave.tools.host.firewall;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds rules in iptables, ip6tables and ebtables that no weaved would restore after a flush. */
public final class ForeignRules {
    /** The programs whose tables are searched. Each has a {@code -save} and a {@code -restore}. */
    public static final List<String> PROGRAMS = List.of("iptables", "ip6tables", "ebtables");

    private static final Pattern OWN_CHAIN = Pattern.compile("WEAVE(?!-NPC)(-\\S+)?");
    private static final Pattern OWN_JUMP = Pattern.compile("(.* )?-[jg] " + OWN_CHAIN.pattern());

    /** iptables-nft omits a table with a rule that only nft can express, but flushes it too. */
    private static final Pattern OMITTED_TABLE = Pattern.compile("(?m)^# Table `(\\S+)' is incomp");

    private ForeignRules() {}

    /**
     * The place of the first such rule or chain, as in {@code iptables chain INPUT}.
     *
     * @throws FirewallException if a table cannot be read
     */
    public static Optional<String> find() {
        return PROGRAMS.stream()
                .filter(Commands::exist)
                .flatMap(program ->
                        in(Commands.run(List.of(program + "-save"), "")).stream()
                                .map(place -> program + " " + place))
                .findFirst();
    }

    /**
     * @param saved the output of {@code iptables-save}, with all tables
     */
    static Optional<String> in(String saved) {
        SavedRules tables = SavedRules.parse(saved);
        Set<String> forward = HostRules.ours(tables, "filter", "FORWARD", "");
        return tables.chains().stream()
                .filter(chain -> !OWN_CHAIN.matcher(chain).matches())
                .filter(chain ->
                        !isBuiltIn(chain)
                                || !tables.rules(chain).stream()
                                        .allMatch(rule -> forward.contains(rule) || isOwn(rule)))
                .map(chain -> "chain " + chain)
                .findFirst()
                .or(() ->
                        OMITTED_TABLE
                                .matcher(saved)
                                .results()
                                .map(table -> "table " + table.group(1))
                                .findFirst());
    }

    private static boolean isBuiltIn(String chain) {
        return SavedRules.BUILT_IN_CHAINS.containsValue(chain) || chain.equals("BROUTING");
    }

    private static boolean isOwn(String rule) {
        return OWN_JUMP.matcher(rule).matches() || rule.endsWith(HostRules.BLOCK_CONTROL_PORT);
    }
}
