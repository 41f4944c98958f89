package weave.tools.policy.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.tools.policy.Texts;
import weave.tools.policy.source.LocalEndpoint;

class PolicyStatusTest {
    @Test
    void shouldListThePoliciesOfEachContainer() {
        PolicyState known =
                Texts.state(
                        Texts.policies(
                                Texts.file("shop", "one", "{}"),
                                Texts.file("shop", "two", "{policyTypes: [Ingress]}"),
                                Texts.file("else", "three", "{policyTypes: [Egress]}")),
                        Texts.workload("shop", "web", "10.32.0.1", "fd00::1"),
                        Texts.workload("shop", "far", "10.32.0.2"));
        assertEquals(
                """
                policies: 3, in force within 3 ms; containers: 1 here, 2 known in all
                  shop/web (10.32.0.1, fd00::1)  incoming: by shop/one, shop/two  \
                outgoing: everything
                """,
                PolicyStatus.of(known, Optional.empty()));
        PolicyState troubled =
                new PolicyState(
                        known.policies(),
                        known.localByPort(),
                        known.workloads(),
                        known.containers(),
                        List.of(
                                new LocalEndpoint(8, "c8", "", List.of()),
                                new LocalEndpoint(9, "c9", "shop/late", List.of())),
                        Optional.empty(),
                        0);
        assertEquals(
                """
                policies: 3, in force within 0 ms; containers: 1 here, 2 known in all
                trouble: out of sorts
                  shop/web (10.32.0.1, fd00::1)  incoming: by shop/one, shop/two  \
                outgoing: everything
                  c8: not known yet, so blocked where a policy could select it
                  shop/late: not known yet, so blocked where a policy could select it
                """,
                PolicyStatus.of(troubled, Optional.of("out of sorts")));
    }
}
