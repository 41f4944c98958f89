package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** A password mesh moves to identities, and then expels a host. */
@Privileged
class RevocationIT {
    /** Lets the kernel forward between members also where it has no ESP. */
    private static final String TRUSTED = "--trusted-subnets=" + Lab.address(0, 0) + "/24";

    private static final String VXLAN = "--datapath=vxlan";
    private static final Duration PROMPTLY = Duration.ofSeconds(5);

    /** Shorter than the grace periods, after which entries and keys end without a revocation. */
    private static final Duration BEFORE_EXPIRY = Duration.ofSeconds(20);

    private static final int BLOCKS = 20;

    @RegisterExtension final Lab lab = new Lab();

    private final List<String> flags = new ArrayList<>();
    private final Map<Host, Container> boxes = new HashMap<>();
    private Host admin;
    private Host member;
    private Host victim;
    private NetworkNamespace hub;
    private Path passwords;
    private String overlay = "fastdp";
    private Duration limit = Host.SOON;

    @Test
    void shouldKeepConnectionsWhenMigratingAndForgetAHostWhenItIsRevoked() throws Exception {
        Path policies = Files.writeString(lab.folder().resolve("policy.yaml"), "# None.\n");
        migrate(VXLAN, TRUSTED, "--policy=" + policies);
        String name = "victim.weave.local";
        victim.weave("dns-add", boxes.get(victim).ip(), "box", "-h", name).orFail();
        await(() -> admin.get("/status/dns"), "victim");
        await(() -> admin.get("/policy/hosts"), "victim");

        // The state file still remembers the password, which must not count against a member.
        victim.kill();
        admin.awaitLog("forwards without its daemon", Host.SOON);
        admin.kill();
        start(admin);
        admin.awaitLogCount("forwards without its daemon", 2, Host.SOON);
        boxes.get(admin).awaitReaches(boxes.get(victim), Host.SOON);
        assertFalse(admin.log().toString().contains("cutting off"), admin.log()::toString);
        start(victim);
        awaitMesh();
        await(() -> admin.get("/status/dns"), "victim");

        revokeWhileTheMemberHasNoDaemon();

        for (Host host : List.of(admin, member)) {
            for (String page : List.of("/status/dns", "/policy/hosts")) {
                awaitNo(() -> host.get(page), "victim");
            }
            await(() -> host.get("/status"), "victim is revoked");
        }
        admin.weave("rmpeer", "victim").orFail();
        awaitNo(() -> member.get("/status"), "HostRevoked");
    }

    @Soak
    @Alone
    @ParameterizedTest
    @ValueSource(strings = {VXLAN, "--direct-routing", "--datapath=sleeve"})
    void shouldStopTrafficWithinFiveSecondsWhenTheMeshIsConnected(String flag) throws Exception {
        overlay = flag.contains("sleeve") ? "sleeve" : "fastdp";
        migrate(flag, TRUSTED);
        limit = PROMPTLY;

        MemberHosts.revoke(admin, victim);

        awaitCutOff(member, admin);
    }

    @Soak
    @Alone
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStopTrafficAtOnceWhenAMembersDaemonReturns(boolean victimRuns) throws Exception {
        migrate(VXLAN, TRUSTED);
        limit = PROMPTLY;
        if (!victimRuns) {
            victim.kill();
            member.awaitLog("forwards without its daemon", Host.SOON);
        }

        revokeWhileTheMemberHasNoDaemon();
    }

    @Soak
    @Test
    void shouldStopTrafficForGoodWhenAPartitionHealsAndTheDaemonIsHandedOver() throws Exception {
        migrate(VXLAN, TRUSTED, "--handover");
        hub.ip("link set port1 nomaster");
        MemberHosts.revoke(admin, victim);
        boxes.get(member).awaitReaches(boxes.get(victim), Host.SOON);

        hub.ip("link set port1 master hub");
        awaitCutOff(member, admin);

        flags.removeIf(flag -> flag.startsWith("--password-file"));
        member.handOver(flagsOf(member));
        boxes.get(member).awaitReaches(boxes.get(admin), Host.SOON);
        assertFalse(boxes.get(victim).reachesInTwoTries(boxes.get(member)));
    }

    @Soak
    @InKernelLab
    @Test
    void shouldRemoveTheKeysWhenAHostIsRevoked() throws Exception {
        migrate(VXLAN);
        limit = BEFORE_EXPIRY;

        revokeWhileTheMemberHasNoDaemon();

        awaitNoKeys(admin);
        awaitNoKeys(member);
    }

    @Soak
    @InKernelLab
    @Test
    void shouldRemoveTheFlowsWhenTheDatapathIsOpenVswitch() throws Exception {
        migrate("--datapath=odp");
        limit = BEFORE_EXPIRY;

        MemberHosts.revoke(admin, victim);

        awaitCutOff(member, admin);
        awaitNoKeys(member);
    }

    private void migrate(String... chosen) throws Exception {
        admin = lab.host("admin");
        member = lab.host("member");
        victim = lab.host("victim");
        hub = lab.network(Lab.ETHERNET_MTU, admin, member, victim);
        passwords = Files.writeString(lab.folder().resolve("passwords"), "soon-to-be-dropped\n");
        flags.addAll(List.of(chosen));
        flags.add("--password-file=" + passwords);
        hosts().forEach(this::start);
        awaitMesh();
        hosts().forEach(host -> boxes.put(host, lab.attached(host)));
        victim.weave("expose").orFail();
        boxes.get(admin).awaitReaches(boxes.get(victim), Host.SOON);
        boxes.get(member).awaitReaches(boxes.get(victim), Host.SOON);
        try (SteadyStream stream = SteadyStream.between(boxes.get(member), boxes.get(victim))) {
            List<Long> before = connectionsAdded();
            dropThePassword();
            stream.awaitMore(BLOCKS, Host.SOON);
            assertEquals(before, connectionsAdded());
        }
    }

    private void dropThePassword() throws IOException {
        String token = MemberHosts.invite(admin);
        MemberHosts.join(member, token);
        MemberHosts.join(victim, token);
        hosts().forEach(host -> await(() -> host.get("/password"), "2 of 2 peers  -"));
        Files.writeString(passwords, "# Members need none.\n");
        hosts().forEach(host -> await(() -> host.get("/password"), "No password: members"));
    }

    private List<Long> connectionsAdded() {
        return hosts().stream()
                .map(host -> host.log().stream().filter(line -> line.contains("added")).count())
                .toList();
    }

    private void revokeWhileTheMemberHasNoDaemon() {
        member.kill();
        MemberHosts.revoke(admin, victim);
        awaitCutOff(admin);
        boxes.get(member).awaitReaches(boxes.get(victim), Host.SOON);

        start(member);
        member.awaitConnectedTo(admin);
        awaitCutOff(member);
        boxes.get(member).awaitReaches(boxes.get(admin), Host.SOON);
    }

    private void awaitCutOff(Host... hosts) {
        long end = System.nanoTime() + limit.toNanos();
        for (Host host : hosts) {
            boxes.get(host).awaitCutOffFrom(boxes.get(victim), limit);
        }
        assertTrue(System.nanoTime() - end < 0, "cut off after more than " + limit);
        for (Host host : hosts) {
            assertFalse(boxes.get(victim).reaches(boxes.get(host)));
        }
    }

    private void awaitNoKeys(Host host) {
        assertTrue(host.namespace().ip("xfrm state").contains("proto esp"));
        awaitNo(
                () -> host.namespace().ip("xfrm state") + host.namespace().ip("xfrm policy"),
                victim.address());
    }

    private List<Host> hosts() {
        return List.of(admin, member, victim);
    }

    private void start(Host host) {
        host.start(flagsOf(host));
    }

    /** Each pair has one dialler, so no duplicate connection is dropped later. */
    private String[] flagsOf(Host host) {
        List<String> all = new ArrayList<>(flags);
        all.add("--no-discovery");
        all.add("--ipalloc-init=seed=" + admin.peerName());
        hosts().subList(0, hosts().indexOf(host)).forEach(earlier -> all.add(earlier.address()));
        return all.toArray(String[]::new);
    }

    private void awaitMesh() {
        for (Host host : hosts()) {
            Host[] others = hosts().stream().filter(one -> one != host).toArray(Host[]::new);
            host.awaitCarriedBy(overlay, others);
            MeshRoutes.awaitDirect(host, others);
        }
    }

    private static void await(Supplier<String> page, String text) {
        Await.until(() -> text + " in " + page.get(), Host.SOON, () -> page.get().contains(text));
    }

    private void awaitNo(Supplier<String> page, String text) {
        Await.until(
                () -> "no " + text + " in " + page.get(), limit, () -> !page.get().contains(text));
    }
}
