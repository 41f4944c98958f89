package weave.tools.policy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.AddressRanges;
import weave.core.policy.Direction;
import weave.core.policy.Network;
import weave.core.policy.Policies;
import weave.core.policy.PolicyCompiler;
import weave.core.policy.PolicyTables;
import weave.core.policy.TableLookup;
import weave.core.policy.Workload;
import weave.tools.policy.file.LoadedPolicies;
import weave.tools.policy.file.PolicyCheck;
import weave.tools.policy.report.ConnectionExplainer;
import weave.tools.policy.report.LearnedNames;
import weave.tools.policy.report.PolicyState;

/** {@code hostGroups}, from the file to the tables and to {@code explain}. */
class HostGroupSelectorTest {
    private static final Workload DB = in("db", 1, "data");
    private static final Workload WEB = in("web-1", 2, "edge", "web");
    private static final Workload IMITATOR =
            new Workload(
                    "default",
                    "web-test",
                    Map.of("hostGroups", "web"),
                    Texts.addresses("10.32.0.3"),
                    List.of());
    private static final Workload LATE = in("web-2", 4).inGroups(Optional.empty());
    private static final List<Workload> ALL = List.of(DB, WEB, IMITATOR, LATE);
    private static final String FROM_WEB = "{pods: {podSelector: {hostGroups: [web]}}}";
    private static final String ONLY_WEB =
            Texts.file(
                    "default",
                    "db",
                    "{podSelector: {hostGroups: [data]}, ingress: [{from: [{podSelector:"
                            + " {names: [web*], hostGroups: [web, other]}}]}]}");

    private static Workload in(String name, int number, String... groups) {
        return Texts.workload("default", name, "10.32.0." + number)
                .inGroups(Optional.of(Set.of(groups)));
    }

    private static Policies policies(String file) {
        LoadedPolicies loaded = Texts.load(file);
        return Policies.of(loaded.tiered(), loaded.policies(), Map.of());
    }

    /** The last bytes of the addresses that the tables let connect to {@link #DB}. */
    private static List<Integer> admitted(String file) {
        var ranges = new AddressRanges(Texts.addresses("10.32.0.0/12"), List.of());
        Network network = new Network(ALL, List.of(), List.of(), false, Set.of(), ranges);
        PolicyTables tables = PolicyCompiler.compile(policies(file), List.of(DB), network);
        int side = tables.containers().get(DB).ingress();
        return Stream.of(2, 3, 4, 5)
                .filter(last ->
                        !new TableLookup(tables)
                                .allowed(side, Texts.addresses("10.32.0." + last).getFirst())
                                .isEmpty())
                .toList();
    }

    private static String tier(String... rules) {
        return Texts.tiered("tier", "Admin", 1, "{}", "ingress", rules);
    }

    @Test
    void shouldAllowOnlyTheGroupWhenNamesAndLabelsImitateIt() {
        assertEquals(List.of(2), admitted(ONLY_WEB));
        assertTrue(policies(ONLY_WEB).side(WEB, Direction.INGRESS).isOpen());
        assertEquals(
                List.of(2),
                admitted(tier("Accept " + FROM_WEB, "Deny {namespaces: {}}", "Deny " + FROM_WEB)));
    }

    @Test
    void shouldDenyWhenADenyOrPassMayTurnOutToMatch() {
        assertEquals(List.of(3), admitted(tier("Deny " + FROM_WEB)));
        assertEquals(List.of(2, 3), admitted(tier("Pass " + FROM_WEB)));
        String named = "Deny {pods: {podSelector: {names: [x], hostGroups: [web]}}}";
        assertEquals(List.of(2, 3, 4), admitted(tier(named)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "[Data]", "[\"da*\"]", "[\"a, b\"]"})
    void shouldIsolateOnEveryHostWhenTheGroupIsMisspelt(String groups) {
        String file = ONLY_WEB.replace("[data]", groups);
        assertTrue(Texts.load(file).firstError().orElseThrow().contains("hostGroups"));
        assertEquals(List.of(), admitted(file));
    }

    @Test
    void shouldNameTheGroupsWhenCheckingAndExplaining() {
        List<String> lines = new ArrayList<>();
        byte[] file =
                (ONLY_WEB + tier("Deny " + FROM_WEB, "Accept " + FROM_WEB.replace("web", "x")))
                        .getBytes(UTF_8);
        assertTrue(
                new PolicyCheck(lines::add, lines::add)
                        .run("f", () -> new ByteArrayInputStream(file), true),
                lines::toString);
        assertEquals(
                "default/db: for containers with a host in group data in namespace default",
                lines.getFirst());

        PolicyState state = Texts.state(Texts.policies(ONLY_WEB), ALL.toArray(Workload[]::new));
        var explainer = new ConnectionExplainer(state, LearnedNames.NONE);
        String text = explainer.explain("web-1", "db", "80") + explainer.explain("web-2", "db", "");
        assertTrue(text.contains("web-1 (10.32.0.2) is in groups edge, web\n"), text);
        assertTrue(text.contains("web-2 (10.32.0.4) is not known to be a member"), text);
    }
}
