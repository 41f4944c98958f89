package weave.tools.hosts;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * {@code weave-bench xdp} on an emulated igb, which receives the host's traffic into its chunks.
 */
@Alone
@Soak
@Privileged
@Tag("guest")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WeaveBenchZeroCopyIT {
    private static final String GUEST = "192.0.2.2";

    /** Prints the inode of the measured socket; those that probe features have smaller rings. */
    private static final String SOCKET =
            "ss --xdp -ae | tr -d '\\n' | grep 'entries:2048.*zc:1' | grep -o 'ino:[0-9]*'";

    @RegisterExtension final Lab lab = new Lab();

    private Host peer;
    private Guest guest;

    @BeforeAll
    void boot() throws IOException, InterruptedException {
        peer = lab.host("peer");
        guest = new Guest(peer, "igb");
        peer.address("192.0.2.1", Guest.TAPS.getFirst(), Lab.ETHERNET_MTU);
        guest.run("ip address add " + GUEST + "/24 dev eth0; ip link set eth0 up").orFail();
        // Otherwise the hash decides whether a ping meets the measured queue.
        guest.run("ethtool -X eth0 equal 1").orFail();
    }

    @AfterEach
    void stopBench() {
        guest.run("kill $(cat /run/bench.pid)");
        guest.await("! grep -qs '^State:.[^Z]' /proc/$(cat /run/bench.pid)/status");
        guest.await("! ss --xdp -a | grep -q eth0");
    }

    @AfterAll
    void powerOff() {
        if (guest != null) {
            guest.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"txonly", "rxdrop", "l2fwd"})
    void shouldKeepTheHostReachableWhenEitherLoopUsesZeroCopy(String task) {
        guest.run(
                        """
                        weave-bench xdp %s --device eth0 --program overlay --mode zero-copy \\
                            --small --rounds 1000 --seconds 15 >/run/bench.log 2>&1 &
                        echo $! >/run/bench.pid
                        """
                                .formatted(task))
                .orFail();
        awaitReplies("the Java loop", "! busybox pidof xdp_loop && " + SOCKET);
        awaitReplies("the C loop", "busybox pidof xdp_loop && " + SOCKET);
    }

    /** Replies count only if one socket was bound from before the requests until after them. */
    private void awaitReplies(String loop, String findSocket) {
        String[] ping = ("ping -n -c 3 -i 0.2 -w 3 -s 1472 " + GUEST).split(" ");
        Await.until(
                () -> "replies during " + loop + ": " + guest.run("cat /run/bench.log").stdout(),
                Guest.SOON,
                () -> {
                    String before = guest.run(findSocket).stdout();
                    return before.contains("ino:")
                            && peer.namespace().run(ping).exit() == 0
                            && guest.run(findSocket).stdout().equals(before);
                });
    }
}
