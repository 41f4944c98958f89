package weave.kernel.vxlan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static weave.kernel.vxlan.VxlanHost.AT_LEFT;
import static weave.kernel.vxlan.VxlanHost.AT_RIGHT;
import static weave.kernel.vxlan.VxlanHost.BOX;
import static weave.kernel.vxlan.VxlanHost.ID_LEFT;
import static weave.kernel.vxlan.VxlanHost.ID_SELF;
import static weave.kernel.vxlan.VxlanHost.frame;
import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SCHED_CLS;
import static weave.linux.bpf.Register.R0;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.tc.Hook;
import weave.kernel.tc.TrafficControl;
import weave.linux.bpf.Bpf;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Tcx;
import weave.linux.netlink.TcConstants;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.Privileged;

/** Frames meet what others have for traffic control at the port of their container. */
@Privileged
@Timeout(600)
class PortControlsTest extends OnVxlanHost {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int MANY = 60;

    /** How long a frame that must not arrive is waited for. */
    private static final int SILENCE_MILLIS = 300;

    private static final String PORT = "box0";

    private BpfProgram drop;

    @BeforeEach
    void load() {
        drop =
                BpfProgram.load(
                        "others",
                        BPF_PROG_TYPE_SCHED_CLS,
                        new BpfAssembler().mov(R0, TcConstants.TC_ACT_SHOT).exit().assemble());
    }

    @AfterEach
    void unload() {
        drop.close();
    }

    private String tc(String arguments) {
        return host.namespace.run(("tc " + arguments).split(" ")).orFail();
    }

    private String details() {
        lookForGuests();
        return String.join("; ", host.datapath.status().details());
    }

    /** As the daemon does from time to time. */
    private void lookForGuests() {
        try {
            host.call(() -> {
                host.datapath.lookForGuests();
                return null;
            });
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private void awaitThrough(String what) {
        String said = "through port box0 instead of bypassing it: it has " + what;
        Await.until(this::details, SOON, () -> details().contains(said));
        Await.until("the program is gone", SOON, () -> !host.hasProgram(PORT));
    }

    private void awaitPast() {
        Await.until(this::details, SOON, () -> !details().contains(PORT));
        Await.until("the program is there", SOON, () -> host.hasProgram(PORT));
        assertDelivered(true);
        assertLeaves(true);
        assertEquals(List.of(), host.datapath.status().troubles());
    }

    /**
     * Sends many frames from a neighbour, and returns how many reach the container. Waits long for
     * the {@code expected} ones, but only briefly for any others.
     */
    private int delivered(int expected) {
        host.take(host.box);
        for (int i = 0; i < MANY; i++) {
            host.sendFromLeft(ID_LEFT, ID_SELF, frame(BOX, AT_LEFT));
        }
        AtomicInteger count = new AtomicInteger();
        Await.until(
                () -> count + " of " + expected + " frames",
                SOON,
                () -> count.addAndGet(host.take(host.box).size()) >= expected);
        long deadline = System.nanoTime() + Duration.ofMillis(SILENCE_MILLIS).toNanos();
        while (count.get() < MANY && System.nanoTime() - deadline < 0) {
            count.addAndGet(host.take(host.box).size());
        }
        return count.get();
    }

    private void assertDelivered(boolean all) {
        assertEquals(all ? MANY : 0, delivered(all ? MANY : 0));
    }

    private void assertLeaves(boolean expected) {
        assertEquals(expected, leaves(expected ? (int) SOON.toMillis() : SILENCE_MILLIS));
    }

    /** Whether the container's frames reach a neighbour. */
    private boolean leaves(int timeoutMillis) {
        try {
            host.sendFromBox(frame(AT_RIGHT, BOX));
            return VxlanHost.receive(host.right, timeoutMillis).length > 0;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldObeyALimitOfTheRate() {
        awaitPast();
        tc("qdisc add dev box0 root tbf rate 8kbit burst 1600 limit 1600");
        awaitThrough("qdisc tbf");
        int delivered = delivered(1);
        assertTrue(delivered < MANY, delivered + " of " + MANY);
        assertLeaves(true);
        tc("qdisc del dev box0 root");
        awaitPast();
    }

    @Test
    void shouldObeyFiltersThatAreAddedLater() throws Exception {
        for (Hook hook : Hook.values()) {
            control((control, port) -> {
                control.addClsact(port);
                control.setFilter(port, hook, 9, 1, "others", drop);
            });
            boolean isIngress = hook == Hook.INGRESS;
            awaitThrough((isIngress ? "ingress" : "egress") + " filter bpf");
            assertDelivered(isIngress);
            assertLeaves(!isIngress);
            // On older kernels, this has our filter, too.
            tc("qdisc del dev box0 clsact");
            awaitPast();
        }
    }

    @Test
    void shouldLeaveRoomForOthersDisciplines() throws Exception {
        assumeTrue(Bpf.hasTcx(), "the kernel has room for one");
        tc("qdisc add dev box0 ingress");
        awaitPast();
        control((control, port) -> control.setFilter(port, Hook.INGRESS, 9, 1, "others", drop));
        awaitThrough("ingress filter bpf");
        assertLeaves(false);
        tc("qdisc del dev box0 ingress");
        awaitPast();
        tc("qdisc add dev box0 ingress_block 7 clsact");
        awaitPast();
        tc("filter add block 7 prio 5 u32 match u32 0 0 classid 1:1");
        awaitThrough("ingress filter u32");
        tc("filter del block 7 prio 5");
        awaitPast();
    }

    /** From Linux 6.6 on, TCX always has room. */
    @InKernelLab
    @Test
    void shouldGoThroughAPortThatHasNoRoomForOurProgram() {
        assertFalse(Bpf.hasTcx(), "needs a kernel before 6.6");
        host.namespace.ip("link add box1 type dummy");
        tc("qdisc add dev box1 ingress");
        host.namespace.ip("link set box1 master weave up");
        String said = "through port box1 instead of bypassing it: it has qdisc ingress";
        Await.until(this::details, SOON, () -> details().contains(said));
        tc("qdisc del dev box1 ingress");
        Await.until("it is served", SOON, () -> host.hasProgram("box1"));
        assertEquals(List.of(), host.datapath.status().troubles());
    }

    @Test
    void shouldShowAllFramesToWhoeverListens(@TempDir Path folder) {
        Path log = folder.resolve("log");
        String count = String.valueOf(MANY);
        String fromLeft = "ether src 02:00:00:00:00:01";
        // Longer snapshots leave room for few.
        String[] listen = {"tcpdump", "-s100", "-lni", PORT, "-c", count, fromLeft};
        Process tcpdump = host.namespace.start(log, listen);
        awaitThrough("a listener, such as tcpdump");
        assertDelivered(true);
        Await.until("tcpdump has seen them", SOON, () -> !tcpdump.isAlive());
        awaitPast();
    }

    @Test
    void shouldObeyProgramsAtTcx() throws Exception {
        assumeTrue(Bpf.hasTcx(), "the kernel has no TCX");
        int index = host.index(PORT);
        host.call(() -> {
            Tcx.attach(drop, index, false);
            return null;
        });
        awaitThrough("BPF program others");
        assertDelivered(false);
        assertLeaves(true);
        host.call(() -> {
            Tcx.detach(drop, index, false);
            return null;
        });
        awaitPast();
    }

    private interface Change {
        void make(TrafficControl control, Link port);
    }

    private void control(Change change) throws Exception {
        host.call(() -> {
            try (TrafficControl control = new TrafficControl();
                    Links links = new Links()) {
                change.make(control, links.byName(PORT).orElseThrow());
            }
            return null;
        });
    }
}
