package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.policy.PolicyCase;

/**
 * A third of the network policy cases that our own model computed, by connections between the pods,
 * nodes and neighbours of a cluster with two hosts.
 */
@Privileged
class PolicyClusterIT {
    private static final int CASES_MIN = 30;

    @RegisterExtension final Lab lab = new Lab();

    private PolicyCluster cluster;

    @AfterEach
    void stopServers() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void shouldLetPassOnlyWhatTheClusterAllowsWhenVxlanCarries() throws Exception {
        assertVerdicts("vxlan", "vxlan");
    }

    @Soak
    @Test
    void shouldLetPassOnlyWhatTheClusterAllowsWhenSleeveCarries() throws Exception {
        assertVerdicts("sleeve", "sleeve");
    }

    @Soak
    @Test
    void shouldGiveTheSameVerdictsWhenDatapathsDiffer() throws Exception {
        assertVerdicts("vxlan", "sleeve");
    }

    private void assertVerdicts(String left, String right) throws Exception {
        cluster = new PolicyCluster(lab, left, right);
        List<String> wrong = new ArrayList<>();
        Set<String> cases = new HashSet<>();
        for (PolicyCase step : someOfEachFeature()) {
            cluster.become(step);
            wrong.addAll(PolicyProbes.wrong(cluster.places(step), cluster.probes(step)));
            cases.add(id(step));
        }
        assertEquals("", String.join("\n", wrong));
        assertTrue(cases.size() >= CASES_MIN, cases.toString());
    }

    /** Each case that is about something new, and those with changes; with all their steps. */
    private static List<PolicyCase> someOfEachFeature() {
        Set<String> features = new HashSet<>();
        Set<String> chosen = new HashSet<>();
        List<PolicyCase> some = new ArrayList<>();
        for (PolicyCase step : PolicyCase.all()) {
            if (features.addAll(step.features()) || step.features().contains("change")) {
                chosen.add(id(step));
            }
            if (chosen.contains(id(step))) {
                some.add(step);
            }
        }
        return some;
    }

    private static String id(PolicyCase step) {
        return step.name().split(" ")[0];
    }
}
