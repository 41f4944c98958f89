package weave.tools.policy;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import weave.core.policy.AddressPrefix;
import weave.core.policy.AddressRanges;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Network;
import weave.core.policy.Node;
import weave.core.policy.Policies;
import weave.core.policy.PolicyCompiler;
import weave.core.policy.PolicyTables;
import weave.core.policy.Protocol;
import weave.core.policy.Service;
import weave.core.policy.TieredPolicy;
import weave.core.policy.Workload;
import weave.kernel.endpoint.LearnedName;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.file.TieredPolicyParser;
import weave.tools.policy.report.LearnedNames;
import weave.tools.policy.report.PolicyState;
import weave.tools.policy.report.PolicyStatus;

/**
 * A host with {@code --allow-egress-to-node} that runs shop/web. Another runs shop/db, the backend
 * of the services 10.96.0.1:80 and 10.96.0.10:80. This host serves the second address itself.
 */
public final class TieredHost {
    public static final int PORT = 7;
    static final Workload WEB = Texts.workload("shop", "web", "10.32.0.1");
    private static final Workload DB = Texts.workload("shop", "db", "10.32.0.2");
    private static final Node NODE =
            new Node(
                    "node1.example.net",
                    Texts.addresses("192.0.2.11"),
                    List.of(),
                    OptionalLong.empty(),
                    Texts.addresses("192.0.2.11", "10.96.0.10"),
                    true);

    private final List<TieredPolicy> tiered = new ArrayList<>();
    private final List<NamespacePolicy> plain = new ArrayList<>();
    private final Map<AddressPrefix, List<LearnedName>> learned = new HashMap<>();
    private final List<Finding> findings = new ArrayList<>();
    private final Map<AddressPrefix, LearnedName> latest = new HashMap<>();
    private Optional<String> unsupported = Optional.empty();

    public static AddressPrefix address(String text) {
        return AddressPrefix.parse(text).orElseThrow();
    }

    /** Adds a policy for all containers, after the earlier ones of its tier. */
    public TieredHost tier(String tier, String name, String rules) {
        String spec =
                "{tier: %s, priority: %d, subject: {namespaces: {}}, %s}"
                        .formatted(tier, tiered.size(), rules);
        try {
            var parsed = TieredPolicyParser.policy(name, new YAMLMapper().readTree(spec));
            if (!parsed.problems().isEmpty()) {
                throw new AssertionError(parsed.problems());
            }
            tiered.add(parsed.policy());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    TieredHost networkPolicy(String name, String spec) {
        plain.addAll(Texts.policies(Texts.file("shop", name, spec)));
        return this;
    }

    /** Replaces the names under which shop/web has resolved an address. */
    public void resolved(String address, LearnedName... names) {
        learned.put(address(address), List.of(names));
    }

    void report(Finding finding) {
        findings.add(finding);
    }

    /** The last name of an address, whether or not a rule has it. */
    public void resolvedLast(String address, String name, int secondsLeft) {
        latest.put(address(address), new LearnedName(name, secondsLeft));
    }

    void cannotLearn(String reason) {
        unsupported = Optional.of(reason);
    }

    public LearnedNames names() {
        return new LearnedNames(
                (port, address) ->
                        port == PORT ? learned.getOrDefault(address, List.of()) : List.of(),
                (port, address) ->
                        port == PORT ? Optional.ofNullable(latest.get(address)) : Optional.empty(),
                () -> unsupported,
                () -> findings);
    }

    public PolicyState state() {
        Policies policies = Policies.of(tiered, plain, Map.of("shop", Map.of()));
        List<Service> services =
                Texts.addresses("10.96.0.1", "10.96.0.10").stream()
                        .map(one ->
                                new Service(
                                        one,
                                        Protocol.TCP,
                                        80,
                                        List.of(new Service.Backend(address("10.32.0.2"), 8080))))
                        .toList();
        Network network =
                new Network(
                        List.of(WEB, DB),
                        List.of(NODE),
                        services,
                        true,
                        Set.of(),
                        new AddressRanges(Texts.addresses("10.32.0.0/12"), List.of()));
        PolicyTables tables = PolicyCompiler.compile(policies, List.of(WEB), network);
        return new PolicyState(
                policies,
                Map.of(PORT, WEB),
                List.of(WEB, DB),
                PolicyStatus.containers(policies, List.of(WEB)),
                List.of(),
                Optional.empty(),
                1,
                new PolicyState.Enforced(
                        network, tables, Map.of(PORT, tables.containers().get(WEB)), false));
    }
}
