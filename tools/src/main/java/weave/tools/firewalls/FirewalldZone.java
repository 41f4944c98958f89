package weave.tools.firewalls;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.firewalls.verdict.Ruleset;
import weave.tools.host.firewall.Commands;
import weave.tools.host.firewall.FirewallException;
import weave.tools.support.AtomicFile;

/**
 * The bridge's zone, which allows DNS and traffic between containers, and the policy that lets them
 * reach other networks. Both are permanent configuration, so they apply from the moment that
 * firewalld starts or reloads, also while no daemon runs. Existing files are never rewritten: the
 * operator may add to them.
 */
final class FirewalldZone {
    private static final Logger LOG = System.getLogger("weaved.host");
    private static final Path ZONES = Path.of("/etc/firewalld/zones");
    private static final Path POLICIES = Path.of("/etc/firewalld/policies");
    private static final int DNS_PORT = 53;

    private final FirewallCmd cmd = FirewallCmd.INSTALLED;
    private final String bridge;

    /** Shows that the files are this daemon's: one in another network namespace shares /etc. */
    private final Path marker;

    FirewalldZone(NodeConfig node) {
        this.bridge = node.bridge();
        this.marker = Path.of(node.databasePrefix() + "firewalld");
    }

    /** Whether a firewalld with policies, 0.9 or later, is installed where the daemon runs. */
    static boolean isSupported() {
        return Files.isDirectory(Path.of("/usr/lib/firewalld/policies"))
                && Commands.exist(FirewallCmd.PROGRAM);
    }

    /** firewalld allows 17 characters, and 18 for a policy. */
    String name() {
        return bridge.equals(NodeConfig.BRIDGE_DEFAULT)
                ? "weaved"
                : "weaved-%06x".formatted(bridge.hashCode() & 0xffffff);
    }

    String policy() {
        return name() + "-out";
    }

    Path zoneFile() {
        return ZONES.resolve(name() + ".xml");
    }

    Path policyFile() {
        return POLICIES.resolve(policy() + ".xml");
    }

    boolean isOwned() {
        return Files.exists(marker);
    }

    /**
     * Creates the files that are missing.
     *
     * @param dnsPort 0 without DNS
     * @return whether it has created one
     */
    boolean create(int dnsPort, boolean isRunning) throws IOException {
        boolean hasZone = Files.exists(zoneFile());
        boolean hasPolicy = Files.exists(policyFile());
        if (!isRunning && !(isWritable() && isInHostNamespace())) {
            return false;
        }
        if (!isOwned()) {
            Files.writeString(marker, name() + "\n");
        }
        if (!hasZone) {
            write(zoneFile(), "zone", zoneXml(members(dnsPort)));
        }
        if (!hasPolicy) {
            write(policyFile(), "policy", policyXml());
        }
        return !hasZone || !hasPolicy;
    }

    private static String zoneXml(String members) {
        return """
        <?xml version="1.0" encoding="utf-8"?>
        <zone>
          <short>weaved</short>
          <description>Containers of all hosts of the overlay network.</description>
        %s  <forward/>
        </zone>
        """
                .formatted(members);
    }

    /** The high priority number lets the operator's policies decide first. */
    private String policyXml() {
        return """
        <?xml version="1.0" encoding="utf-8"?>
        <policy target="ACCEPT" priority="30000">
          <short>weaved</short>
          <description>Lets containers reach other networks through this host.</description>
          <ingress-zone name="%s"/>
          <egress-zone name="ANY"/>
        </policy>
        """
                .formatted(name());
    }

    /** A firewalld that starts later has the network namespace of process 1. */
    private static boolean isInHostNamespace() {
        try {
            return Files.isSameFile(Path.of("/proc/1/ns/net"), Path.of("/proc/self/ns/net"));
        } catch (IOException unknown) {
            return false;
        }
    }

    private String members(int dnsPort) throws IOException {
        List<String> elements = new ArrayList<>();
        if (dnsPort == DNS_PORT) {
            elements.add("<service name=\"dns\"/>");
        } else if (dnsPort != 0) {
            elements.add("<port port=\"" + dnsPort + "\" protocol=\"udp\"/>");
            elements.add("<port port=\"" + dnsPort + "\" protocol=\"tcp\"/>");
        }
        // An interface in two zones is an error, and the operator's choice prevails.
        if (!isBoundElsewhere()) {
            String name = bridge.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
            elements.add("<interface name=\"" + name + "\"/>");
        }
        return String.join("", elements.stream().map(one -> "  " + one + "\n").toList());
    }

    /** The service's sandbox leaves the folder read-only if firewalld was installed later. */
    private static boolean isWritable() {
        return Files.isWritable(ZONES.getParent());
    }

    private void write(Path file, String kind, String content) throws IOException {
        if (isWritable()) {
            Files.createDirectories(file.getParent());
            AtomicFile.replace(file, content);
        } else {
            // firewall-cmd takes the name from the file's.
            Path draft = Files.createTempDirectory("weaved").resolve(file.getFileName());
            try {
                Files.writeString(draft, content);
                cmd.run("--permanent", "--new-" + kind + "-from-file=" + draft);
            } finally {
                Files.deleteIfExists(draft);
                Files.delete(draft.getParent());
            }
        }
        LOG.log(Level.INFO, "firewalld: created " + file);
    }

    /** Whether the permanent configuration has the bridge in another zone. */
    boolean isBoundElsewhere() throws IOException {
        return !othersNaming(ZONES, "interface", bridge).isEmpty();
    }

    private List<Path> othersNaming(Path folder, String element, String name) throws IOException {
        List<Path> found = new ArrayList<>();
        if (!Files.isDirectory(folder)) {
            return found;
        }
        var naming = Pattern.compile(element + "\\s+name=[\"']" + Pattern.quote(name) + "[\"']");
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(one -> one.toString().endsWith(".xml")).toList()) {
                boolean isOwn = file.equals(zoneFile()) || file.equals(policyFile());
                if (!isOwn && naming.matcher(textIfPresent(file)).find()) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    /** Another process may have deleted the file since its folder was listed. */
    private static String textIfPresent(Path file) throws IOException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException _) {
            return "";
        }
    }

    /**
     * Makes the running firewalld use the zone for the bridge, unless that is in another zone. If
     * that needs a reload which would lose something, the bridge gets {@link InterimRules}.
     *
     * @param isNew whether the files have changed since firewalld read them
     * @param current the zone that the bridge's packets enter
     * @return what has prevented a necessary reload
     */
    Optional<String> activate(boolean isNew, Ruleset rules, String current, int dnsPort)
            throws IOException {
        if (isNew || !cmd.words("--get-policies").contains(policy())) {
            Optional<String> obstacle = reload(rules);
            if (obstacle.isPresent()) {
                return Optional.of(obstacle.get() + standIn(rules, current, dnsPort));
            }
        }
        if (!hasActiveZone()) {
            cmd.run("--zone=" + name(), "--add-interface=" + bridge);
        }
        return Optional.empty();
    }

    /** Returns why there are no interim rules, as the end of a sentence. */
    private String standIn(Ruleset rules, String current, int dnsPort) throws IOException {
        if (isBoundElsewhere() || hasActiveZone()) {
            interimRules().remove(rules);
            return "";
        }
        Optional<String> refusal = interimRules().install(rules, current, dnsPort);
        if (refusal.isEmpty()) {
            LOG.log(
                    Level.INFO,
                    "firewalld: temporary rules replace the zone " + name() + " until a reload");
        }
        return refusal.map(why -> ", and " + why).orElse("");
    }

    private InterimRules interimRules() {
        return new InterimRules(bridge, name() + "-interim");
    }

    private boolean hasActiveZone() {
        return cmd.run("--get-active-zones")
                .lines()
                .filter(line -> line.strip().startsWith("interfaces:"))
                .anyMatch(line -> List.of(line.split(" ", -1)).contains(bridge));
    }

    private Optional<String> reload(Ruleset rules) {
        Optional<String> obstacle =
                new FirewalldReload(cmd, name(), policy(), () -> ReloadDamage.find(cmd, rules))
                        .run();
        LOG.log(
                Level.INFO,
                obstacle.map(why -> "firewalld: not reloaded, because " + why)
                        .orElse("firewalld: reloaded for the zone " + name()));
        return obstacle;
    }

    /**
     * Removes zone and policy, if this daemon has created them.
     *
     * @param running firewalld's rules, if it runs
     * @return what is left, a line each
     * @throws FirewallException if firewalld refuses
     */
    List<String> remove(Optional<Ruleset> running) throws IOException {
        if (!isOwned()) {
            return List.of();
        }
        boolean isRunning = running.isPresent();
        running.ifPresent(interimRules()::remove);
        // firewalld does not start if a policy names a zone that does not exist.
        List<Path> users = othersNaming(POLICIES, "gress-zone", name());
        if (!users.isEmpty()) {
            return List.of(
                    "the zone " + name() + " was kept, because " + users.getFirst() + " names it");
        }
        delete(policyFile(), "--delete-policy=" + policy(), isRunning);
        delete(zoneFile(), "--delete-zone=" + name(), isRunning);
        // Without its interface the zone has no effect, and the next reload drops it.
        if (isRunning && isLoaded() && reload(running.get()).isPresent()) {
            var _ = FirewallCmd.retryingRaces(this::unbind);
        }
        Files.delete(marker);
        return List.of();
    }

    private boolean isLoaded() {
        return cmd.words("--get-zones").contains(name());
    }

    private String unbind() {
        return isLoaded() ? cmd.run("--zone=" + name(), "--remove-interface=" + bridge) : "";
    }

    private void delete(Path file, String option, boolean isRunning) throws IOException {
        if (isRunning && !isWritable() && Files.exists(file)) {
            cmd.run("--permanent", option);
        } else if (Files.exists(file)) {
            Files.delete(file);
        }
        if (isWritable()) {
            Files.deleteIfExists(Path.of(file + ".old"));
        }
    }
}
