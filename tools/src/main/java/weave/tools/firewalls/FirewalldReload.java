package weave.tools.firewalls;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.tools.host.firewall.FirewallException;

/**
 * Reloads firewalld, which is the only way to add or remove a zone, without changing what else it
 * allows. A reload discards the runtime configuration, so the settings that zones and policies have
 * only there are added again. Any other difference from the permanent one prevents the reload, as
 * does a rule of another program that it would erase.
 */
final class FirewalldReload {
    private static final Logger LOG = System.getLogger("weaved.host");
    private static final String INTERFACES = "interfaces";

    /** The option that adds an item, by the name of its list in firewall-cmd's output. */
    private static final Map<String, String> LISTS =
            Map.of(
                    INTERFACES,
                    "--change-interface=",
                    "sources",
                    "--add-source=",
                    "services",
                    "--add-service=",
                    "ports",
                    "--add-port=",
                    "protocols",
                    "--add-protocol=",
                    "source-ports",
                    "--add-source-port=",
                    "forward-ports",
                    "--add-forward-port=",
                    "icmp-blocks",
                    "--add-icmp-block=",
                    "rich rules",
                    "--add-rich-rule=");

    private static final Set<String> SWITCHES =
            Set.of("masquerade", "forward", "icmp-block-inversion");

    private final FirewallCmd cmd;
    private final Set<String> ownScopes;
    private final Supplier<Optional<String>> damage;

    /**
     * @param scope such as {@code --zone=public}
     */
    private record Setting(String scope, String key, String value) {
        Optional<String> option() {
            return SWITCHES.contains(key)
                    ? Optional.of("--add-" + key)
                    : Optional.ofNullable(LISTS.get(key)).map(option -> option + value);
        }

        @Override
        public String toString() {
            return scope.substring(2).replace('=', ' ') + ", " + key + " " + value;
        }
    }

    /**
     * @param obstacle the difference that prevents a reload
     * @param added the settings that exist only at runtime
     */
    private record Differences(Optional<String> obstacle, List<Setting> added) {}

    /**
     * The zone and the policy of these names take their permanent settings.
     *
     * @param damage as {@link ReloadDamage#find}
     */
    FirewalldReload(
            FirewallCmd cmd, String zone, String policy, Supplier<Optional<String>> damage) {
        this.damage = damage;
        this.cmd = cmd;
        this.ownScopes = Set.of("--zone=" + zone, "--policy=" + policy);
    }

    /**
     * @return what has prevented the reload; empty after a reload
     */
    Optional<String> run() {
        Differences differences = FirewallCmd.retryingRaces(this::compare);
        // The other programs' rules are read last, because they may change at any time.
        Optional<String> obstacle =
                differences
                        .obstacle
                        .map(one -> "its runtime and permanent configuration differ in " + one)
                        .or(damage);
        if (obstacle.isEmpty()) {
            try {
                cmd.run("--reload");
            } finally {
                // A reload that has failed or was interrupted may have discarded them too.
                restore(differences.added);
            }
        }
        return obstacle;
    }

    private Differences compare() {
        Optional<String> obstacle = otherDifference();
        if (obstacle.isPresent()) {
            return new Differences(obstacle, List.of());
        }
        Set<Setting> permanent = settings(List.of("--permanent"));
        Set<Setting> runtime = settings(List.of());
        Set<String> loaded = runtime.stream().map(Setting::scope).collect(Collectors.toSet());
        List<Setting> added = runtime.stream().filter(one -> !permanent.contains(one)).toList();
        Stream<Setting> pending =
                permanent.stream()
                        .filter(one -> loaded.contains(one.scope) && !runtime.contains(one))
                        .filter(one -> !one.key.equals(INTERFACES));
        obstacle =
                Stream.concat(pending, added.stream().filter(one -> one.option().isEmpty()))
                        .map(Setting::toString)
                        .findFirst();
        return new Differences(obstacle, added);
    }

    private Optional<String> otherDifference() {
        if (differs("--direct", "--get-all-rules")) {
            return Optional.of("direct rules");
        }
        List<String> saved = cmd.words("--permanent", "--get-ipsets");
        return saved.stream()
                .filter(set -> cmd.words("--get-ipsets").contains(set))
                .filter(set -> differs("--ipset=" + set, "--get-entries"))
                .map(set -> "ipset " + set)
                .findFirst();
    }

    private boolean differs(String scope, String query) {
        return !lines(cmd.run(scope, query)).equals(lines(cmd.run("--permanent", scope, query)));
    }

    private static Set<String> lines(String text) {
        return text.lines().filter(line -> !line.isBlank()).collect(Collectors.toSet());
    }

    /** A command that fails does not keep the others from running. */
    private void restore(List<Setting> settings) {
        Map<List<String>, List<String>> commands = new LinkedHashMap<>();
        for (Setting one : settings) {
            commands.computeIfAbsent(
                            List.of(one.scope, one.key), _ -> new ArrayList<>(List.of(one.scope)))
                    .add(one.option().orElseThrow());
        }
        for (List<String> command : commands.values()) {
            try {
                cmd.output(command);
                LOG.log(Level.INFO, "firewalld: restored " + String.join(" ", command));
            } catch (FirewallException refused) {
                LOG.log(Level.ERROR, "firewalld: lost a runtime setting: " + refused.getMessage());
            }
        }
    }

    private Set<Setting> settings(List<String> options) {
        Set<Setting> settings = new LinkedHashSet<>();
        parse("--zone=", listing(options, "--list-all-zones"), settings);
        parse("--policy=", listing(options, "--list-all-policies"), settings);
        settings.removeIf(one -> ownScopes.contains(one.scope));
        return settings;
    }

    private String listing(List<String> options, String query) {
        return cmd.output(Stream.concat(options.stream(), Stream.of(query)).toList());
    }

    /** A name begins its line, a key follows two spaces, and an item with blanks follows a tab. */
    private static void parse(String kind, String listing, Set<Setting> into) {
        String scope = "";
        String key = "";
        for (String line : listing.lines().filter(one -> !one.isBlank()).toList()) {
            if (line.startsWith("\t")) {
                into.add(new Setting(scope, key, line.strip()));
            } else if (!line.startsWith(" ")) {
                scope = kind + line.split(" ", -1)[0];
            } else {
                String[] parts = line.strip().split(":", 2);
                key = parts[0];
                for (String value : parts[parts.length - 1].split(" ", -1)) {
                    if (!value.isEmpty() && !(SWITCHES.contains(key) && value.equals("no"))) {
                        into.add(new Setting(scope, key, value));
                    }
                }
            }
        }
    }
}
