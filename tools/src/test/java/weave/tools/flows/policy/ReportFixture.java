package weave.tools.flows.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Protocol;
import weave.core.policy.Workload;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowReport;
import weave.tools.mesh.hosts.KnownHosts;
import weave.tools.policy.file.PolicyCheck;
import weave.tools.policy.network.GroupsByHost;

/** Builds flow reports. Containers run on the host {@code one}. */
public final class ReportFixture {
    static final FlowCounts SUCCESS = new FlowCounts(2, 0, 40, 52_300);
    static final KnownHosts HOSTS =
            new KnownHosts(
                    List.of(
                            new KnownHosts.Host("one", List.of("192.0.2.1"), List.of("10.40.0.1")),
                            new KnownHosts.Host("two", List.of("192.0.2.2"), List.of("10.40.0.2"))),
                    false);
    static final FlowEnd ONE = FlowEnd.of(FlowEnd.Kind.HOST, "one", List.of("10.40.0.1"));
    static final FlowEnd TWO = FlowEnd.of(FlowEnd.Kind.HOST, "two", List.of("10.40.0.2"));
    private static final long END = 300_000;

    private GroupsByHost groups = GroupsByHost.NONE;
    final List<Flow> flows = new ArrayList<>();
    final List<FlowEnd> running = new ArrayList<>();
    final List<FlowReport.Gap> gaps = new ArrayList<>();
    final Map<String, Map<String, String>> namespaces = new HashMap<>();
    boolean isDualStack;
    private int count;

    /** Adds a replica of {@code namespace/workload}, with labels as {@code key=value}. */
    void putInGroup(String host, String group) {
        groups = new GroupsByHost(Map.of(host, Set.of(group)));
    }

    public FlowEnd pod(String workload, String... labels) {
        return add(FlowEnd.Kind.POD, workload, labels);
    }

    FlowEnd container(String workload, String... labels) {
        return add(FlowEnd.Kind.CONTAINER, workload, labels);
    }

    private FlowEnd add(FlowEnd.Kind kind, String workload, String... labels) {
        String[] parts = workload.split("/", 2);
        count++;
        FlowEnd end =
                new FlowEnd(
                        kind,
                        parts[0],
                        parts[1],
                        "",
                        parts[1] + "-" + count,
                        "one",
                        isDualStack
                                ? List.of("10.32.0." + count, "fd00::" + count)
                                : List.of("10.32.0." + count),
                        Stream.of(labels)
                                .map(label -> label.split("=", 2))
                                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])),
                        List.of(new Workload.NamedPort("http", Protocol.TCP, 80)));
        running.add(end);
        return end;
    }

    static FlowEnd external(String address) {
        return FlowEnd.of(FlowEnd.Kind.EXTERNAL, address, List.of(address));
    }

    static FlowEnd service(String... backends) {
        return FlowEnd.of(FlowEnd.Kind.SERVICE, "api", List.of(backends));
    }

    /** Adds successful TCP connections; ICMP for port 0. */
    public void call(FlowEnd from, FlowEnd to, int port) {
        call(from, to, port == 0 ? "ICMP" : "TCP", port, SUCCESS);
    }

    void call(FlowEnd from, FlowEnd to, String protocol, int port, FlowCounts counts) {
        flows.add(
                new Flow(
                        from,
                        to,
                        Optional.empty(),
                        "",
                        protocol,
                        port,
                        Flow.Verdict.ALLOWED,
                        List.of(),
                        counts,
                        0,
                        END));
    }

    void masquerade(FlowEnd from, FlowEnd host, FlowEnd to, int port) {
        flows.add(
                new Flow(
                        from,
                        to,
                        Optional.of(host),
                        "",
                        "TCP",
                        port,
                        Flow.Verdict.ALLOWED,
                        List.of(),
                        SUCCESS,
                        0,
                        END));
    }

    public void deny(FlowEnd from, FlowEnd to, int port) {
        flows.add(
                new Flow(
                        from,
                        to,
                        Optional.empty(),
                        "",
                        "TCP",
                        port,
                        Flow.Verdict.DENIED_AT_INGRESS,
                        List.of("a/b"),
                        new FlowCounts(1, 1, 2, 148),
                        0,
                        END));
    }

    public void gap(String host, String reason) {
        gaps.add(new FlowReport.Gap(host, reason));
    }

    public FlowReport report(int hosts) {
        return new FlowReport(0, END, List.copyOf(flows), hosts, gaps, 0, 0, running, namespaces);
    }

    String suggest(String scope) {
        return new PolicySuggestion(new Observation(report(2), scope), HOSTS)
                .toYaml(List.of("test"));
    }

    /** The flows that a valid file would block. */
    List<Flow> blockedBy(String yaml, KnownHosts hosts, Path folder) throws IOException {
        return replay(yaml, hosts, folder).blocked();
    }

    FlowReplay replay(String yaml, KnownHosts hosts, Path folder) throws IOException {
        List<NamespacePolicy> policies = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        Path file = Files.writeString(folder.resolve("policy.yaml"), yaml);
        PolicyCheck check = new PolicyCheck(_ -> {}, problems::add, policies::add);
        check.run(file, true);
        // A named port is always a warning in a file.
        problems.removeIf(line -> line.contains("\"http\""));
        assertEquals(List.of(), problems, yaml);
        return new FlowReplay(
                new Observation(report(2), ""), hosts, groups, policies, check.tiered());
    }
}
