package weave.tools.firewalls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.tools.firewalls.verdict.FirewalldRuleset;
import weave.tools.firewalls.verdict.Ruleset;
import weave.tools.host.firewall.FirewallException;
import weave.tools.host.firewall.ForeignRules;

/**
 * What a reload of firewalld does to other programs' rules. It flushes iptables, ip6tables and
 * ebtables, except from version 2.0 on with the nftables backend and no direct configuration.
 */
final class ReloadDamage {
    private static final Path CONFIGURATION = Path.of("/etc/firewalld/firewalld.conf");
    private static final Pattern IPTABLES_BACKEND =
            Pattern.compile("(?m)^\\s*FirewallBackend\\s*=\\s*iptables");
    private static final Pattern SPARING_VERSION = Pattern.compile("([2-9]|\\d{2,})\\..*");
    private static final String RELOAD = "firewall-cmd --reload";

    private ReloadDamage() {}

    /** Why a reload now could erase another program's rule; empty if it cannot. */
    static Optional<String> find(FirewallCmd cmd, Ruleset firewalld) {
        if (usesIptables(firewalld)) {
            // There firewalld's own rules cannot be told from those of others.
            return Optional.of("a reload with the iptables backend erases other programs' rules");
        }
        Optional<String> damage;
        try {
            damage = ForeignRules.find().map(place -> "a reload would erase the " + place);
        } catch (FirewallException unreadable) {
            damage = Optional.of("a reload may erase other rules: " + unreadable.getMessage());
        }
        return damage.filter(_ -> !sparesOtherRules(cmd));
    }

    /** A reload also applies a change of the backend. */
    private static boolean usesIptables(Ruleset firewalld) {
        try {
            return !(firewalld instanceof FirewalldRuleset)
                    || (Files.exists(CONFIGURATION)
                            && IPTABLES_BACKEND
                                    .matcher(
                                            Files.readString(
                                                    CONFIGURATION, StandardCharsets.ISO_8859_1))
                                    .find());
        } catch (IOException e) {
            throw new FirewallException("cannot read " + CONFIGURATION + ": " + e.getMessage());
        }
    }

    private static boolean sparesOtherRules(FirewallCmd cmd) {
        return SPARING_VERSION.matcher(cmd.run("--version").strip()).matches()
                && Stream.of("--get-all-rules", "--get-all-chains", "--get-all-passthroughs")
                        .allMatch(query ->
                                cmd.words("--direct", query).isEmpty()
                                        && cmd.words("--permanent", "--direct", query).isEmpty());
    }

    /**
     * A remedy that reloads firewalld and keeps other programs' rules, as far as a command can.
     *
     * @param steps shell commands to run first, each ending in a semicolon and a blank
     * @param after more of them, each beginning with those
     */
    static String remedy(Ruleset firewalld, String steps, String after) {
        if (!(firewalld instanceof FirewalldRuleset)) {
            return "note other programs' iptables rules, which you must add again, and run "
                    + (steps + RELOAD + after);
        }
        String each = "for p in " + String.join(" ", ForeignRules.PROGRAMS) + "; do ";
        return "run "
                + steps
                + (each + "$p-save >/run/$p.saved; done; ")
                + (RELOAD + "; ")
                + (each + "$p-restore </run/$p.saved; done")
                + after;
    }
}
