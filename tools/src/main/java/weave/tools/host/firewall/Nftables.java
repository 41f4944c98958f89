package weave.tools.host.firewall;

import java.util.List;
import weave.kernel.link.Namespace;

/**
 * Writes weaved's own tables with the program nft, on hosts without a working iptables. Methods act
 * on the calling thread's network namespace unless they are given one, and throw {@link
 * FirewallException} or {@link weave.linux.LinuxException} if they fail.
 */
final class Nftables {
    private static final String PROGRAM = "nft";

    private Nftables() {}

    static boolean isInstalled() {
        return Commands.exist(PROGRAM);
    }

    /**
     * Replaces the table in one transaction, unless it is already as wanted.
     *
     * @return whether it was written
     */
    static boolean establish(NftTable table) {
        if (isAsWanted(table)) {
            return false;
        }
        run(List.of(PROGRAM, "-f", "-"), deletion(table) + table.definition());
        return true;
    }

    private static boolean isAsWanted(NftTable table) {
        try {
            return table.matches(list(table));
        } catch (FirewallException _) {
            // Deleted meanwhile. Any other cause fails the write too.
            return false;
        }
    }

    /** The table of this name as nft prints it; empty if there is none. */
    static String list(NftTable table) {
        return table.exists() ? list(table.toString()) : "";
    }

    /** Any table, given by family and name, as nft prints it. */
    static String list(String table) {
        return run(List.of(PROGRAM, "list table " + table), "");
    }

    /** Deletes the table of this name. Needs nft only if there is one. */
    static void remove(NftTable table) {
        if (table.exists()) {
            run(List.of(PROGRAM, "-f", "-"), deletion(table));
        }
    }

    /** Replaces the table in another namespace, in one transaction. */
    static void replaceIn(Namespace namespace, NftTable table) {
        runIn(namespace, deletion(table) + table.definition());
    }

    /** Deletes the table of this name in another namespace, if there is one. */
    static void removeIn(Namespace namespace, NftTable table) {
        runIn(namespace, deletion(table));
    }

    private static void runIn(Namespace namespace, String script) {
        run(List.of("nsenter", "--net=" + namespace.path(), "--", PROGRAM, "-f", "-"), script);
    }

    private static String run(List<String> command, String input) {
        return Commands.run(command, input, Nftables::reason);
    }

    /** nft follows its message with the input and a line of carets. */
    private static String reason(String errors) {
        String first = errors.lines().findFirst().orElse("");
        // Our scripts create every object that they name, so only an expression can be absent.
        if (first.endsWith("Could not process rule: No such file or directory")
                || first.endsWith("perhaps kernel support is missing?")) {
            String rule = errors.lines().skip(1).findFirst().orElse("").strip();
            throw new MissingModuleException(PROGRAM, "'" + rule.split(" comment ", -1)[0] + "'");
        }
        return first;
    }

    /** Adding it first lets the deletion succeed where there was none. */
    private static String deletion(NftTable table) {
        return "add table " + table + "\ndelete table " + table + "\n";
    }
}
