package weave.tools.policy.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Network;
import weave.core.policy.Node;
import weave.core.policy.Policies;
import weave.core.policy.PolicyCompiler;
import weave.core.policy.Protocol;
import weave.core.policy.Service;
import weave.core.policy.Service.Backend;
import weave.core.policy.Workload;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.Texts;
import weave.tools.policy.file.PolicyParser;

class ServiceFindingsTest {
    private static final String ON_NODE = "10.96.0.10";
    private static final Workload CLIENT =
            new Workload("default", "client", Map.of(), Texts.addresses("10.32.0.1"), List.of());
    private static final Node NODE =
            new Node(
                    "one",
                    List.of(),
                    List.of(),
                    OptionalLong.empty(),
                    Texts.addresses(ON_NODE),
                    true);

    private static List<String> reasons(
            String frontend, String allowed, Set<AddressPrefix> finalAtBridge) throws Exception {
        List<Backend> backends =
                Texts.addresses("192.0.2.1", "192.0.2.2").stream()
                        .map(one -> new Backend(one, 53))
                        .toList();
        Service service =
                new Service(Texts.addresses(frontend).getFirst(), Protocol.UDP, 53, backends);
        String json =
                """
                {"metadata": {"name": "p"},
                 "spec": {"egress": [{"to": [{"ipBlock": {"cidr": "%s"}}]}]}}
                """
                        .formatted(allowed);
        NamespacePolicy policy = PolicyParser.policy("test", new JsonMapper().readTree(json));
        Network network =
                new Network(List.of(CLIENT), List.of(NODE), List.of(service), false, finalAtBridge);
        Policies policies = new Policies(List.of(), List.of(policy), List.of(), Map.of());
        return ServiceFindings.of(
                        network, PolicyCompiler.compile(policies, List.of(CLIENT), network))
                .stream()
                .map(Finding::reason)
                .toList();
    }

    @Test
    void shouldWarnWhenOutsideBackendsMixAndNoCheckFollowsDnat() throws Exception {
        assertEquals(
                List.of("ServiceBackendUnchecked"), reasons("10.96.0.1", "192.0.2.1/32", Set.of()));
        assertEquals(List.of(), reasons("10.96.0.1", "192.0.2.1/32", Set.of(AddressPrefix.IPV4)));
        assertEquals(List.of(), reasons("10.96.0.1", "192.0.2.0/24", Set.of()));
        assertEquals(List.of(), reasons("10.96.0.1", "198.51.100.0/24", Set.of()));
    }

    @Test
    void shouldWarnWhenOnlyTheBackendsOfAnAddressOnTheNodeAreAllowed() throws Exception {
        assertEquals(List.of("ServiceAddressOnNode"), reasons(ON_NODE, "192.0.2.0/24", Set.of()));
        assertEquals(List.of(), reasons(ON_NODE, "0.0.0.0/0", Set.of()));
    }
}
