package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** A revoked host stays connected to a peer that has only the password, and that relays for it. */
@Privileged
class RevokedOriginIT {
    /** Lets the kernel forward also where it has no ESP. */
    private static final String TRUSTED = " --trusted-subnets=10.99.0.0/16";

    private static final String VXLAN = "--datapath=vxlan";
    private static final String XDP = "--datapath=xdp --uplink=port1";
    private static final String NAME = "victim.weave.local";

    @RegisterExtension final Lab lab = new Lab();

    private Host admin;
    private Host relay;
    private Host victim;
    private Container adminBox;
    private Container relayBox;
    private Container victimBox;
    private String datapath;
    private boolean isRelayReleased;

    @Test
    void shouldDropRelayedFramesAndNamesUntilTheHostJoinsAgain() {
        revoke(VXLAN + TRUSTED);

        MemberHosts.join(victim, MemberHosts.invite(admin));

        victimBox.awaitReaches(adminBox, Host.SOON);
        awaitName();
    }

    @Soak
    @ParameterizedTest
    @ValueSource(strings = {"--datapath=sleeve", VXLAN + TRUSTED, XDP + TRUSTED})
    void shouldStillDropThemWhenTheMemberHasRestarted(String flags) {
        revoke(flags);

        admin.kill();
        assertNoEchoArrives(victimBox, adminBox);
        start(admin, relay.address());

        relayBox.awaitReaches(adminBox, Host.SOON);
        assertNoEchoArrives(victimBox, adminBox);
        assertFalse(admin.get("/status/dns").contains("victim"));
    }

    @Soak
    @Tag("released")
    @Test
    void shouldDropThemWhenTheRelayRunsTheRelease() {
        isRelayReleased = true;
        revoke(VXLAN + TRUSTED);
    }

    @Soak
    @InKernelLab
    @ParameterizedTest
    @ValueSource(strings = {VXLAN, "--datapath=odp"})
    void shouldDropThemWhenTheKernelDecrypts(String flags) {
        revoke(flags);
    }

    /** The relay has carried the traffic before, so every datapath has entries for it. */
    private void revoke(String flags) {
        datapath = flags;
        admin = lab.host("admin");
        relay = isRelayReleased ? lab.host("relay").by(Host.releasedWeaved()) : lab.host("relay");
        victim = lab.host("victim");
        lab.network(Lab.ETHERNET_MTU, admin, relay, victim);
        start(relay);
        start(admin, relay.address());
        start(victim, relay.address());
        relay.awaitCarriedBy(flags.contains("sleeve") ? "sleeve" : "fastdp", admin, victim);
        adminBox = lab.attached(admin);
        relayBox = lab.attached(relay);
        victimBox = lab.attached(victim);
        victim.weave("dns-add", victimBox.ip(), "box", "-h", NAME).orFail();
        victimBox.awaitReaches(adminBox, Host.SOON);
        MemberHosts.join(victim, MemberHosts.invite(admin));
        awaitName();
        pinNeighbour(victimBox, adminBox);
        pinNeighbour(adminBox, victimBox);

        MemberHosts.revoke(admin, victim);

        assertFalse(admin.get("/status/dns").contains("victim"));
        // The victim routes by the relay only once its connection has gone from the topology.
        victim.awaitTrace(admin, "relay");
        assertNoEchoArrives(victimBox, adminBox);
        assertNoEchoArrives(adminBox, victimBox);
        relayBox.awaitReaches(adminBox, Host.SOON);
    }

    private void start(Host host, String... peers) {
        // Two hosts with AF_XDP would use sleeve.
        String own = host == admin ? datapath : datapath.replace(XDP, VXLAN);
        List<String> flags = new ArrayList<>(List.of(own.split(" ", -1)));
        flags.addAll(List.of("--password=shared", "--no-discovery"));
        flags.add("--ipalloc-init=seed=" + admin.peerName());
        flags.addAll(List.of(peers));
        host.start(flags.toArray(String[]::new));
    }

    private void awaitName() {
        Await.until(NAME, Host.SOON, () -> admin.get("/status/dns").contains("victim"));
    }

    /** Lets a container send without a reply to ARP. */
    private static void pinNeighbour(Container from, Container to) {
        String mac = to.namespace().ip("-br link show ethwe").split("\\s+", -1)[2];
        from.namespace().ip("neigh replace " + to.ip() + " lladdr " + mac + " dev ethwe");
    }

    /** Only the victim's broadcasts are tried: the relay passes on those of others to it. */
    private void assertNoEchoArrives(Container from, Container to) {
        long before = echoRequests(to);
        from.namespace().run("ping", "-nc5", "-i0.2", "-W0.2", to.ip());
        if (from == victimBox) {
            from.namespace().run("ping", "-bnc2", "-i0.2", "-W0.2", "10.47.255.255");
        }
        assertEquals(before, echoRequests(to), "echo requests from " + from.ip());
    }

    private static long echoRequests(Container box) {
        String line = box.namespace().run("nstat", "-asz", "IcmpInEchos").orFail();
        return Long.parseLong(line.strip().split("\\s+", -1)[2]);
    }
}
