package weave.tools.firewalls;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Finding.Severity;
import weave.tools.daemon.findings.Reasons;
import weave.tools.firewalls.verdict.FirewalldRuleset;
import weave.tools.firewalls.verdict.Packet;
import weave.tools.firewalls.verdict.Ruleset;
import weave.tools.host.firewall.IpFamily;

/** What firewalld blocks, with the steps that allow it. */
record FirewalldFindings(FirewallService.Settings settings, FirewalldZone zone, Ruleset rules) {
    private static final String PERMANENT = "firewall-cmd --permanent ";

    /** With {@code StrictForwardPorts=yes}, it rejects what firewalld's own DNAT has not caused. */
    private static final String STRICT_CHAIN = "FORWARD_dnat";

    /** A zone's chain precedes its subchains; those of policies may come first. */
    private static final Pattern ZONE_CHAIN =
            Pattern.compile("(?:filter_)?IN_(?!policy_|allow-host-ipv6)(.+)");

    /** The zone of an interface, according to the rules; empty while firewalld writes them. */
    String zoneOf(String link) {
        return rules.verdict(packet(link, "")).chains().stream()
                .map(ZONE_CHAIN::matcher)
                .filter(Matcher::matches)
                .map(chain -> chain.group(1))
                .findFirst()
                .orElse("");
    }

    /** Whether our zone and its policy apply to the bridge. */
    boolean isZoneInEffect() {
        return zoneOf(bridge()).equals(zone.name())
                && rules.verdict(packet(bridge(), NeededTraffic.OTHER_LINK)).chains().stream()
                        .anyMatch(chain -> chain.endsWith(zone.policy()));
    }

    private static Packet packet(String input, String output) {
        return new Packet(IpFamily.IPV4, input, output, null, null, Packet.TCP, 0, true);
    }

    private String bridge() {
        return settings.node().bridge();
    }

    /**
     * @param obstacle why firewalld was not reloaded for the zone
     */
    List<Finding> of(NeededTraffic traffic, Optional<String> obstacle) throws IOException {
        Blocked blocked = new Blocked("firewalld", traffic, one -> rules.verdict(one).isBlocked());
        List<Finding> findings = new ArrayList<>();
        List<String> kinds = blocked.forwarding();
        if (!blocked.among(traffic.dns()).isEmpty()) {
            kinds.add("DNS queries of containers");
        }
        if (!kinds.isEmpty()) {
            String where = ": the bridge " + bridge() + " is in the zone " + zoneOf(bridge());
            // In our own zone it is the operator's change, which may be deliberate.
            Severity severity = isZoneInEffect() ? Severity.WARN : Severity.FAIL;
            findings.add(blocked.containers(severity, kinds, where, remedy(traffic, obstacle)));
        }
        List<Packet> closed = blocked.closedPorts(traffic.mesh());
        if (!closed.isEmpty()) {
            String link = closed.getFirst().input();
            String where = " on " + link + ", which is in the zone " + zoneOf(link);
            findings.add(blocked.ports(closed, where, opening(zoneOf(link), closed)));
        }
        // Nothing is forwarded to containers unless the host has an address among them. With the
        // iptables backend, the daemon's accepting rules precede the chain.
        if (!traffic.outbound().isEmpty()
                && rules instanceof FirewalldRuleset
                && rules.hasChain(STRICT_CHAIN)) {
            findings.add(strictForwardPorts());
        }
        return findings;
    }

    /** Outside Kubernetes the setting may be deliberate, and nothing may be published. */
    private Finding strictForwardPorts() {
        boolean hasServices = settings.node().isKubernetesNode();
        String edit =
                "sed -i --follow-symlinks 's/^ *StrictForwardPorts *=.*/StrictForwardPorts=no/'"
                        + " /etc/firewalld/firewalld.conf; ";
        return new Finding(
                Reasons.FIREWALL_BLOCKS_CONTAINERS,
                hasServices ? Severity.FAIL : Severity.WARN,
                "StrictForwardPorts",
                "firewalld has StrictForwardPorts=yes, so it rejects connections to "
                        + (hasServices ? "services and " : "")
                        + "published ports of containers, except to its own forward ports",
                "on the host, " + ReloadDamage.remedy(rules, edit, ""));
    }

    /** Changes the runtime and the permanent configuration, so that no reload is needed. */
    private String opening(String uplinkZone, List<Packet> closed) {
        String ports =
                closed.stream()
                        .map(one -> "--add-port=" + one.port() + "/" + one.protocolName())
                        .collect(Collectors.joining(" "));
        String options = "--zone=" + uplinkZone + " " + ports;
        return "run firewall-cmd " + options + " && " + PERMANENT + options;
    }

    private String remedy(NeededTraffic traffic, Optional<String> obstacle) throws IOException {
        if (!FirewalldZone.isSupported() || settings.node().isKubernetesNode()) {
            return "on the host, " + manualSteps(traffic);
        }
        if (obstacle.isPresent() && !zone.isBoundElsewhere()) {
            return "weaved did not reload firewalld, because %s; save the runtime settings that you"
                            .formatted(obstacle.get())
                    + " need, then "
                    + ReloadDamage.remedy(rules, "", "");
        }
        if (settings.configures() && !Files.exists(zone.zoneFile())) {
            return "the zone " + zone.name() + " is missing: see why weaved cannot create it";
        }
        String current = zoneOf(bridge());
        String flag =
                "add the line "
                        + FirewallOptions.FLAG
                        + " to /etc/weave/weaved.conf and restart weaved";
        if (current.equals(zone.name())) {
            return settings.configures()
                    ? "check your policies for the zone, or restore its defaults: run rm -f %s %s"
                                    .formatted(zone.zoneFile(), zone.policyFile())
                            + " && systemctl restart weaved"
                    : flag;
        }
        // The daemon binds a bridge that has no zone at runtime.
        String move =
                "run %s%s && firewall-cmd --zone=%s --remove-interface=%s"
                        .formatted(PERMANENT, binding(), current, bridge());
        if (settings.configures()) {
            return move;
        }
        boolean isBound =
                zone.isBoundElsewhere() || !current.equals(zoneOf(NeededTraffic.OTHER_LINK));
        return isBound ? flag + ", then " + move : flag;
    }

    private String binding() {
        return "--zone=" + zone.name() + " --change-interface=" + bridge();
    }

    /** What the daemon would configure, for one that cannot reach firewalld. */
    private String manualSteps(NeededTraffic traffic) {
        String own = "--zone=" + zone.name();
        String policy = "--policy=" + zone.policy();
        List<String> steps = new ArrayList<>(List.of("--new-zone=" + zone.name(), binding()));
        steps.add(own + " --add-forward");
        if (settings.dnsPort() != 0) {
            steps.add(
                    own + " --add-port=%1$d/udp --add-port=%1$d/tcp".formatted(settings.dnsPort()));
        }
        steps.add("--new-policy=" + zone.policy());
        steps.add(policy + " --add-ingress-zone=" + zone.name());
        steps.add(policy + " --add-egress-zone=ANY");
        steps.add(policy + " --set-target=ACCEPT");
        Optional<Cidr> unrouted =
                settings.ipv6Block()
                        .filter(_ -> !traffic.bridged().stream().allMatch(Packet::hasReversePath));
        return ReloadDamage.remedy(
                rules,
                steps.stream().map(step -> PERMANENT + step + "; ").collect(Collectors.joining()),
                unrouted.map(block -> "; ip route add " + block + " dev " + bridge()).orElse(""));
    }
}
