package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.tools.domains.DomainClient;
import weave.tools.domains.MockResolver;
import weave.tools.domains.MockSites;

/**
 * A host with a policy file, whose containers reach an outside machine through the overlay.
 *
 * <pre>
 *   clients ── host, at GATEWAY ── outside: UPSTREAM, UNTRUSTED and the sites
 * </pre>
 */
final class DomainLab implements AutoCloseable {
    static final String GATEWAY = "10.32.9.1";
    static final String UPSTREAM = "203.0.113.53";
    static final String UNTRUSTED = "203.0.113.54";

    /** Allowed by its address. */
    static final String CONTROL = "203.0.113.1";

    static final String LINK_LOCAL = "169.254.77.7";

    private static final String[] RANGES = {
        "203.0.113.0/24", "2001:db8:5::/64", MockResolver.CHANGING_RANGE, LINK_LOCAL + "/32"
    };

    final Host host;
    final NetworkNamespace outside;
    final MockResolver upstream;
    final MockResolver untrusted;

    private final Lab lab;
    private final MockSites sites;
    private final Path file;
    private String[] flags = {};
    private int edits;

    DomainLab(Lab lab, Host host) throws Exception {
        this.lab = lab;
        this.host = host;
        outside = lab.namespace("outside");
        NetworkNamespace.join(host.namespace(), "wan", outside, "wan");
        Internet.shell(
                outside,
                """
                ip addr add 198.51.100.2/24 dev wan; ip addr add 2001:db8:4::2/64 dev wan nodad
                ip route add default via 198.51.100.1; ip route add default via 2001:db8:4::1
                """);
        Internet.shell(
                host.namespace(),
                """
                ip addr add 198.51.100.1/24 dev wan; ip addr add 2001:db8:4::1/64 dev wan nodad
                sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
                """);
        for (String range : RANGES) {
            String via = range.contains(":") ? "2001:db8:4::2" : "198.51.100.2";
            host.namespace().ip("route add " + range + " via " + via);
        }
        sites = new MockSites(outside, RANGES);
        upstream = new MockResolver(outside, UPSTREAM);
        untrusted = new MockResolver(outside, UNTRUSTED);
        file = Files.writeString(host.folder().resolve("policy.yaml"), "# None yet.\n");
    }

    /**
     * Allows DNS and low UDP ports, {@link #CONTROL} and these names, and denies all other egress.
     */
    static String allowing(String... names) {
        String byName =
                names.length == 0
                        ? ""
                        : "  - {name: names, action: Accept, to: [{domainNames: ['%s']}]}\n"
                                .formatted(String.join("', '", names));
        return """
        apiVersion: policy.networking.k8s.io/v1alpha2
        kind: ClusterNetworkPolicy
        metadata: {name: egress}
        spec:
          tier: Admin
          priority: 10
          subject: {namespaces: {}}
          egress:
          - name: dns
            action: Accept
            to: [{networks: [0.0.0.0/0, "::/0"]}]
            protocols:
            - tcp: {destinationPort: {number: 53}}
            - udp: {destinationPort: {range: {start: 53, end: 5300}}}
          - {name: control, action: Accept, to: [{networks: [%s/32]}]}
        %s  - {name: rest, action: Deny, to: [{networks: [0.0.0.0/0, "::/0"]}]}
        """
                .formatted(CONTROL, byName);
    }

    /** The same policy under another name, and only audited. */
    static String auditing(String... names) {
        return "---\n"
                + allowing(names)
                        .replace(
                                "{name: egress}",
                                "{name: audited, annotations: {weaved.org/mode: audit}}")
                        .replace("priority: 10", "priority: 5");
    }

    /** A further policy that allows nothing new; it changes the number of policies. */
    static String unrelated(String name) {
        return """
        ---
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: %s}
        spec: {podSelector: {names: [nobody]}}
        """
                .formatted(name);
    }

    /** Starts the daemon, and exposes the host. */
    void start(String policies, String... more) throws IOException {
        Files.writeString(file, policies);
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "--policy=" + file,
                                "--dns-upstream=" + UPSTREAM,
                                "--ipv6-prefix=fd48::/64",
                                "--handover"));
        all.addAll(List.of(more));
        flags = all.toArray(String[]::new);
        host.start(flags);
        host.weave("expose", GATEWAY + "/12").orFail();
    }

    /** Those of the last {@link #start}. */
    String[] flags() {
        return flags.clone();
    }

    /** Replaces the policies by another number of them, and waits until they are enforced. */
    void replace(String policies, int count) throws IOException {
        Path next = Files.writeString(file.resolveSibling("next.yaml"), policies);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        Await.until(count + " policies", Host.SOON, () -> host.metric("weave_policies") == count);
    }

    /** Replaces the policies by any others, and waits until they are in effect. */
    void edit(String policies) throws IOException {
        String marker = "edit-" + ++edits;
        String audited =
                unrelated(marker)
                        .replace(marker, marker + ", annotations: {weaved.org/mode: audit}");
        Path next = Files.writeString(file.resolveSibling("next.yaml"), policies + audited);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        Await.until(marker, Host.SOON, () -> host.get("/policy").contains(marker + "\n"));
    }

    /** Attaches a container whose gateway and DNS server are the host. */
    DomainClient client() {
        return routed(lab.attached(host));
    }

    DomainClient routed(Container container) {
        container.namespace().ip("route add default via " + GATEWAY);
        container.namespace().ip("route add default via fd48::" + GATEWAY);
        return new DomainClient(container.namespace(), GATEWAY);
    }

    /** The reason and message of each finding about a subject. */
    String findings(String subject) {
        String format =
                "{{range .Findings}}{{if eq .Subject %s}}{{.Reason}}: {{.Message}}{{end}}{{end}}"
                        .formatted("\"" + subject + "\"");
        return host.get("/report?format=" + URLEncoder.encode(format, StandardCharsets.UTF_8))
                .strip();
    }

    void awaitFinding(String subject, String text) {
        Await.until(
                () -> "a finding with " + text + ":\n" + host.weave("status").stdout(),
                Host.SOON,
                () -> findings(subject).contains(text));
    }

    void awaitNoFinding(String subject) {
        Await.until(() -> "no " + findings(subject), Host.SOON, () -> findings(subject).isEmpty());
    }

    static void assertBlocked(DomainClient client, String address) throws Exception {
        assertTrue(client.isBlocked(address, CONTROL), address + " is open");
    }

    @Override
    public void close() throws IOException {
        sites.close();
        upstream.close();
        untrusted.close();
    }
}
