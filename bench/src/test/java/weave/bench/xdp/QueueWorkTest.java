package weave.bench.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import weave.bench.lab.Commands;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.xdp.program.XdpMode;
import weave.xdp.socket.CopyMode;
import weave.xdp.socket.XdpCounts;
import weave.xdp.socket.XdpSocketConfig;

/** The fill ring, and links that are down, on the veth pair of eth0 and eth1. */
@Privileged
class QueueWorkTest {
    /** Several times the chunks of a queue. */
    private static final int FRAMES = 20_000;

    private static final byte[] FRAME = TestFrame.unknown(64);

    private Namespace host;

    @BeforeEach
    void makePairThatIsDown() {
        host = Namespace.create("xdp-test");
        host.ip("link add eth0 type veth peer name eth1");
        host.ip("address add 192.0.2.1/24 dev eth0");
    }

    @AfterEach
    void removePair() {
        host.close();
    }

    /** With zero copy an empty fill ring would drop the host's own traffic as well. */
    @ParameterizedTest
    @EnumSource
    void shouldKeepTheFillRingFilledWhenFramesKeepArriving(XdpTask task) {
        try (XdpBed bed = new XdpBed(XdpRace.Plan.onVeth(1, 0, 1), _ -> {});
                QueueGroup source = bed.openSource();
                QueueGroup group = bed.open()) {
            QueueWork sender = XdpTask.TXONLY.work(source.socket(0), FRAME);
            QueueWork work = task.work(group.socket(0), FRAME);
            for (int sent = 0; sent < FRAMES; sent += sender.turn()) {
                work.turn();
            }
            XdpCounts counts = group.socket(0).socket().counts();
            assertEquals(new XdpCounts(0, 0, 0, 0), counts);
        }
    }

    @Test
    void shouldStartMeasuringWhenTheLinkHasComeUp() {
        try (QueueGroup group = open()) {
            QueueSocket socket = group.socket(0);
            QueueRun run = new QueueRun(XdpTask.TXONLY, socket, FRAME, 0, 0.1);
            FutureTask<QueueRun.Result> result = host.begin("send", run);
            Await.until("ENETDOWN", Patience.SOON, () -> socket.isLinkDown() || result.isDone());
            host.ip("link set eth1 up");
            assertFalse(result.isDone());
            host.ip("link set eth0 up");
            assertTrue(Namespace.await(result).frames() > 0);
        }
    }

    @Test
    void shouldFailWhenTheLinkIsDownWhileMeasuring() {
        try (QueueGroup group = open()) {
            QueueWork work = XdpTask.TXONLY.work(group.socket(0), FRAME);
            work.turn();
            group.socket(0).endSettling();
            assertEquals(Errno.ENETDOWN, assertThrows(LinuxException.class, work::turn).errno());
        }
    }

    @Test
    void shouldWaitBeforeTheFirstRoundWhenTheDeviceHasNoCarrier() {
        host.ip("link set eth0 up");
        XdpRace.Plan plan =
                new XdpRace.Plan(
                        List.of(XdpTask.TXONLY),
                        "eth0",
                        XdpMode.GENERIC,
                        Redirection.OVERLAY,
                        CopyMode.COPY,
                        false,
                        false,
                        1,
                        64,
                        0.1,
                        false,
                        0,
                        1);
        List<String> progress = new ArrayList<>();
        host.call(() ->
                XdpRace.run(
                        plan,
                        line -> {
                            progress.add(line);
                            host.ip("link set eth1 up");
                        }));
        assertEquals("eth0: waiting for carrier", progress.getFirst());
        assertEquals(3, progress.size(), progress::toString);
    }

    @Test
    void shouldSendInCWhenTheLinkComesUpAfterBinding(@TempDir Path folder) {
        String loop =
                LoopInC.compile(folder) + " txonly eth0 0 0 copy 64 0 0.1 small interrupts single";
        FutureTask<String> output = host.begin("c", () -> host.output("sh", "-c", loop));
        Await.until(
                "the loop waits",
                Patience.SOON,
                () ->
                        output.isDone()
                                || host.pids().stream().anyMatch(QueueWorkTest::sleepsWithRings));
        host.ip("link set eth1 up");
        host.ip("link set eth0 up");
        assertTrue(Namespace.await(output).matches("[1-9]\\d* \\d+\n"));
    }

    private static boolean sleepsWithRings(long pid) {
        String check = "grep -q socket: /proc/$0/maps && grep -q '^State:.S' /proc/$0/status";
        return Commands.run(List.of("sh", "-c", check, Long.toString(pid))).exit() == 0;
    }

    private QueueGroup open() {
        int index = Integer.parseInt(host.ip("-o link show eth0").split(":", 2)[0]);
        XdpSocketConfig config = XdpSocketConfig.of("eth0", index, 0).withCopyMode(CopyMode.COPY);
        return host.call(() -> new QueueGroup(List.of(config), false));
    }
}
