package weave.core.dataplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.contract.SleevePair;
import weave.core.engine.DataplaneCounter;
import weave.core.tuning.Tuning;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Sleeve between two hosts with an IPv6 router between them, whose routes may be narrow. */
@Privileged
class Ipv6UnderlayTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int OVERHEAD = 82;

    @TempDir Path folder;

    private final NetworkNamespace left = NetworkNamespace.create("left");
    private final NetworkNamespace router = NetworkNamespace.create("router");
    private final NetworkNamespace right = NetworkNamespace.create("right");
    private SleevePair pair;

    @AfterEach
    void remove() throws Exception {
        try (left;
                router;
                right) {
            if (pair != null) {
                pair.remove();
            }
        }
    }

    @Test
    void shouldCarryBothFamiliesWhenThePathIsWide() throws Exception {
        connect(1500);

        awaitReply("10.32.0.2", 1348);
        awaitReply("fd00:32::2", 1328);
        assertEquals(0, pair.left().read(DataplaneCounter.FRAMES_ANSWERED_TOO_BIG));
    }

    @ParameterizedTest
    @CsvSource({"1400, 1318", "1280, 1280"})
    void shouldReportPacketTooBigWhenThePathIsNarrow(int pathMtu, int reported) throws Exception {
        connect(pathMtu);

        awaitReply("fd00:32::2", 1328);
        String route = left.ip("route get fd00:32::2");
        assertTrue(route.contains("mtu " + reported), route);
        awaitReply("10.32.0.2", 1348);
    }

    private void connect(int pathMtu) throws Exception {
        for (NetworkNamespace each : List.of(left, router, right)) {
            each.run("sysctl", "-w", "net.ipv6.conf.default.accept_dad=0").orFail();
        }
        router.run("sysctl", "-w", "net.ipv6.conf.all.forwarding=1").orFail();
        plug(left, 1, pathMtu);
        plug(right, 2, pathMtu);
        awaitReply("fd00:99::2", 56);
        Tuning tuning = Tuning.builder().queues(2).build();
        pair = new SleevePair("fd00:99::", left, right, folder, tuning, List.of(), List.of());
        left.ip("addr add fd00:32::1/64 dev tap0");
        right.ip("addr add fd00:32::2/64 dev tap0");
        pair.awaitPathMtu(pathMtu - OVERHEAD);
    }

    private void plug(NetworkNamespace host, int number, int pathMtu) {
        String link = "to" + number;
        NetworkNamespace.join(host, "up0", router, link);
        host.ip("addr add fd00:99::" + number + "/128 dev up0");
        host.ip("route add fd00:99::/64 via fe80::1 dev up0");
        router.ip("addr add fe80::1/64 dev " + link);
        router.ip("route add fd00:99::" + number + " dev " + link + " mtu lock " + pathMtu);
    }

    private void awaitReply(String ip, int payload) {
        Await.until(
                "a reply from " + ip,
                LONG,
                () -> left.run("ping", "-c1", "-W0.3", "-s" + payload, ip).exit() == 0);
    }
}
