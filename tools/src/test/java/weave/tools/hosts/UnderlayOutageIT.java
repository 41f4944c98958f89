package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Alone;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Measures how soon container traffic returns after a host has had no path at all. */
@Privileged
@Alone
@Soak
class UnderlayOutageIT {
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(5);

    /** TCP has backed off in the first two, and the connection has timed out in the last two. */
    private static final List<Integer> OUTAGE_SECONDS = List.of(14, 28, 46, 70, 130);

    private static final String NO_DISCOVERY = "--no-discovery";

    /** Commands for a port of the switch. */
    enum Cut {
        /** Dials time out. */
        SILENT("bridge link set dev PORT state 0", "bridge link set dev PORT state 3"),
        /** Dials fail. */
        CARRIER("ip link set PORT down", "ip link set PORT up");

        private final String begin;
        private final String end;

        Cut(String begin, String end) {
            this.begin = begin;
            this.end = end;
        }
    }

    @RegisterExtension final Lab lab = new Lab();
    private NetworkNamespace network;
    private Container server;

    @ParameterizedTest
    @CsvSource({"SILENT, sleeve", "CARRIER, vxlan", "SILENT, vxlan", "CARRIER, sleeve"})
    void shouldCarryTrafficInTimeWhenAnOutageEnds(Cut cut, String datapath) throws Exception {
        List<Host> hosts = new ArrayList<>(List.of(lab.host("hub")));
        OUTAGE_SECONDS.forEach(seconds -> hosts.add(lab.host("out" + seconds)));
        network = lab.network(Lab.ETHERNET_MTU, hosts.toArray(Host[]::new));
        String flag = "--datapath=" + datapath;
        Host hub = hosts.getFirst().start(NO_DISCOVERY, flag);
        server = lab.container(hub);
        List<Callable<Duration>> outages = new ArrayList<>();
        for (int i = 1; i < hosts.size(); i++) {
            Container client = lab.container(hosts.get(i).start(NO_DISCOVERY, flag, hub.address()));
            client.awaitReaches(server, Host.SOON);
            String port = "port" + (i + 1);
            int seconds = OUTAGE_SECONDS.get(i - 1);
            outages.add(() -> timeRecovery(cut, port, seconds, client));
        }

        List<Duration> recoveries = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Duration> outage : threads.invokeAll(outages)) {
                recoveries.add(outage.get());
            }
        }

        String result = cut + " on " + datapath + " for " + OUTAGE_SECONDS + " s: " + recoveries;
        System.out.println(result);
        assertTrue(Collections.max(recoveries).compareTo(RECOVERY_MAX) <= 0, result);
    }

    private Duration timeRecovery(Cut cut, String port, int seconds, Container client) {
        network.run(cut.begin.replace("PORT", port).split(" ", -1)).orFail();
        long cutNanos = System.nanoTime();
        while (System.nanoTime() - cutNanos < Duration.ofSeconds(seconds).toNanos()) {
            assertFalse(client.reaches(server));
        }
        network.run(cut.end.replace("PORT", port).split(" ", -1)).orFail();
        long repairNanos = System.nanoTime();
        client.awaitReaches(server, Host.SOON);
        return Duration.ofNanos(System.nanoTime() - repairNanos).truncatedTo(ChronoUnit.MILLIS);
    }
}
