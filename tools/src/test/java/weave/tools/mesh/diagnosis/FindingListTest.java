package weave.tools.mesh.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.overlay.OverlayStatus;
import weave.core.overlay.PathFault;
import weave.core.peer.PeerName;
import weave.gossip.mesh.MeshStatus;
import weave.gossip.mesh.MeshStatus.State;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;

class FindingListTest {
    private static final PeerName TWO = new PeerName(2);
    private static final String AT_TWO = "192.0.2.2:7000";

    private final List<FindingReport> services = new ArrayList<>();
    private final List<MeshStatus.Connection> connections = new ArrayList<>();
    private final List<MeshStatus.Trouble> troubles = new ArrayList<>();
    private final List<String> targets = new ArrayList<>();
    private final List<AbsentHosts.Host> absent = new ArrayList<>();
    private boolean isReady = true;
    private int port = 6783;

    private List<FindingReport> list() {
        MeshStatus mesh =
                new MeshStatus(
                        new PeerName(1),
                        "one",
                        port,
                        1,
                        1,
                        2,
                        false,
                        true,
                        100,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        connections,
                        0,
                        targets,
                        List.of(),
                        troubles);
        return FindingList.of(
                isReady,
                services,
                mesh,
                new OverlayMtu(1376, false),
                absent,
                Set.of(),
                at -> Optional.of(TWO).filter(_ -> at.equals(AT_TWO)));
    }

    private List<String> reasons() {
        return list().stream().map(FindingReport::reason).toList();
    }

    /** No text says what is wrong. */
    private void live(State state, PathFault fault, Map<String, Object> attributes) {
        OverlayStatus overlay =
                new OverlayStatus("sleeve", true, 0, false, Map.of(), Map.of(), fault);
        connections.add(
                new MeshStatus.Connection(
                        AT_TWO, true, state, "", attributes, TWO, true, 0, overlay));
    }

    private void target(String address, State state, String info) {
        connections.add(
                new MeshStatus.Connection(
                        address, true, state, info, Map.of(), PeerName.NONE, false, 0, null));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    BLOCKED_INBOUND | 0 | UdpBlocked | allow UDP 7000 and 7001 inbound on this host
                    BLOCKED_OUTBOUND | 0 | UdpBlocked | allow UDP 7000 and 7001 inbound on that host
                    BLOCKED_BOTH_WAYS | 0 | UdpBlocked | allow UDP 7000 and 7001 between
                    PREFERRED_OVERLAY_SILENT | 0 | FastDatapathBlocked | allow UDP 7001 between
                    MTU_TOO_SMALL | 1316 | PathMtuTooSmall | weaved --mtu=1316 on every host
                    MTU_TOO_SMALL | 0 | PathMtuTooSmall | lower --mtu on every host
                    """)
    void shouldDeriveReasonAndRemedyWhenThePathHasAFault(
            PathFault.Kind kind, int mtu, String reason, String remedy) {
        live(State.ESTABLISHED, new PathFault(kind, mtu), Map.of());
        assertEquals(List.of(reason), reasons());
        assertTrue(list().getFirst().remedy().contains(remedy), list().toString());
    }

    @Test
    void shouldListAdvisoriesLastWhenThereAreOtherFindings() {
        services.add(FindingReport.of("hardening", Finding.warn("NoPassword", "", "", "")));
        services.add(FindingReport.of("dns", Finding.warn("ServiceTrouble", "", "", "")));
        services.add(FindingReport.of("hardening", Finding.fail("Unsafe", "", "", "")));
        live(State.ESTABLISHED, PathFault.of(PathFault.Kind.BLOCKED_INBOUND), Map.of());
        assertEquals(List.of("Unsafe", "ServiceTrouble", "UdpBlocked", "NoPassword"), reasons());
    }

    @Test
    void shouldAskForEspWhenAnEncryptedFastDatapathIsSilent() {
        PathFault silent = PathFault.of(PathFault.Kind.PREFERRED_OVERLAY_SILENT);
        live(State.ESTABLISHED, silent, Map.of("encrypted", true));
        assertTrue(list().getFirst().remedy().contains("ESP (IP protocol 50)"));
    }

    @Test
    void shouldListNothingWhenConnectionsAreBeingSetUp() {
        live(State.PENDING, PathFault.NONE, Map.of());
        target("192.0.2.3:6783", State.CONNECTING, "");
        assertEquals(List.of(), reasons());
    }

    @Test
    void shouldBlameNoFirewallWhenTheUplinkLosesTraffic() {
        services.add(FindingReport.of("uplink loss", Finding.fail("UplinkLoss", "", "", "")));
        live(State.PENDING, PathFault.of(PathFault.Kind.BLOCKED_BOTH_WAYS), Map.of());
        assertEquals(List.of("UplinkLoss", "ConnectionLossy"), reasons());
    }

    @Test
    void shouldListAPeerOnceWhenItsTargetFailsForAKnownCause() {
        target("hots1:6783", State.FAILED, "any");
        troubles.add(new MeshStatus.Trouble("hots1", "hots1:6783", true, "any"));
        target(AT_TWO, State.RETRYING, "any");
        troubles.add(new MeshStatus.Trouble("two", AT_TWO, true, MeshStatus.PASSWORD_QUESTION));
        assertEquals(List.of("PeerNotConnected", "PeerNotConnected"), reasons());
        assertTrue(list().getFirst().remedy().endsWith("or run weave forget hots1"));
        assertTrue(list().getLast().remedy().contains("the same password"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldBlameThePasswordWhenAnAbsentHostIsRefused(boolean outbound) {
        port = 7000;
        String address = outbound ? AT_TWO : AT_TWO.replace(":7000", "");
        troubles.add(
                new MeshStatus.Trouble("two", address, outbound, MeshStatus.PASSWORD_QUESTION));
        absent.add(new AbsentHosts.Host(TWO, "two", true, false));
        assertEquals(List.of("HostUnreachable", "PeerNotConnected"), reasons());
        assertTrue(list().getFirst().remedy().startsWith("give both hosts the same password;"));
    }

    @Test
    void shouldListOnlyTheHostWhenItsTargetFailsBecauseItIsAbsent() {
        target(AT_TWO, State.FAILED, "refused, retry: 2027-01-01 00:00:00");
        absent.add(new AbsentHosts.Host(TWO, "two", true, false));
        assertEquals(List.of("HostUnreachable"), reasons());
        assertEquals(List.of(AT_TWO), list().getFirst().connections());
        absent.clear();
        assertEquals(List.of("ConnectionFailed"), reasons());
        assertEquals(AT_TWO + " failed: refused", list().getFirst().message());
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.3, ' weave forget 192.0.2.3 if it is gone'",
        "three.invalid, ' weave forget 192.0.2.3:6783 if it is gone'",
        "192.0.2.4, ''"
    })
    void shouldAdviseForgettingWhenTheOperatorMayHaveGivenTheTarget(String given, String advice) {
        targets.add(given);
        target("192.0.2.3:6783", State.FAILED, "refused");
        assertEquals("is weaved running there?" + advice, list().getFirst().remedy());
    }

    @Test
    void shouldNameOnlyTheRemainingStepsWhenAHostIsRevoked() {
        targets.add(AT_TWO);
        target(AT_TWO, State.FAILED, "refused");
        absent.add(new AbsentHosts.Host(TWO, "two", true, true));
        assertEquals(List.of("HostRevoked"), reasons());
        assertEquals(
                "weave forget " + AT_TWO + "; to reclaim its addresses: weave rmpeer " + TWO,
                list().getFirst().remedy());

        connections.clear();
        absent.set(0, new AbsentHosts.Host(TWO, "two", false, true));
        assertEquals(List.of(), reasons());
    }

    @Test
    void shouldBlameNoPasswordWhenAMemberHasNone() {
        troubles.add(new MeshStatus.Trouble("two", AT_TWO, true, MeshStatus.MEMBER_QUESTION));
        assertTrue(list().getFirst().remedy().startsWith("admit that host with weave invite"));
    }

    @Test
    void shouldBlameNoOtherHostWhenThisOneIsAClone() {
        absent.add(new AbsentHosts.Host(TWO, "two", true, false));
        services.add(FindingReport.of("identity", Finding.fail("DuplicatePeerName", "", "", "")));
        assertEquals(List.of("DuplicatePeerName"), reasons());
    }

    @Test
    void shouldPutTheFailureFirstAndOmitNotReadyWhenAFailureExplainsIt() {
        isReady = false;
        services.add(FindingReport.of("dns", Finding.warn("ServiceTrouble", "", "", "")));
        assertEquals(List.of("NotReady", "ServiceTrouble"), reasons());
        services.add(FindingReport.of("identity", Finding.fail("DuplicatePeerName", "", "", "")));
        assertEquals(List.of("DuplicatePeerName", "ServiceTrouble"), reasons());
    }
}
