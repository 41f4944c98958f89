package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** A container sends about 50 Mbit/s of UDP to a neighbour behind a link of 10 Mbit/s. */
@Privileged
class SlowNeighbourIT {
    private static final String DROPS = "SendNeighbourBacklog";
    private static final int BURST = 5;
    private static final int PINGS = 50;

    @RegisterExtension final Lab lab = Lab.sleeve();

    private Host sender;
    private Host slow;
    private Container source;
    private Container behindSlow;
    private Container behindFast;
    private volatile boolean isEnding;
    private CompletableFuture<Void> flood = CompletableFuture.completedFuture(null);

    @BeforeEach
    void overloadTheSlowLink() throws Exception {
        sender = lab.host("sender");
        slow = lab.host("slow");
        Host fast = lab.host("fast");
        lab.cable(sender, slow);
        lab.cable(sender, fast);
        sender.start();
        slow.start(Lab.address(0, 1));
        fast.start(Lab.address(1, 1));
        sender.awaitConnectedTo(slow, fast);
        source = lab.container(sender);
        behindSlow = lab.container(slow);
        behindFast = lab.container(fast);
        source.awaitReaches(behindSlow, Host.SOON);
        source.awaitReaches(behindFast, Host.SOON);
        String shape = "tc qdisc add dev eth0 root tbf rate 10mbit burst 16k limit 100m";
        sender.namespace().run(shape.split(" ")).orFail();
        DatagramChannel channel = source.call(DatagramChannel::open);
        flood = CompletableFuture.runAsync(() -> send(channel), Thread.ofPlatform()::start);
        Await.until("frames are dropped", Host.SOON, () -> sender.counter(DROPS) > 0);
    }

    private void send(DatagramChannel channel) {
        InetSocketAddress to = new InetSocketAddress(behindSlow.ip(), Flood.PORT);
        try (channel) {
            while (!isEnding) {
                for (int i = 0; i < BURST; i++) {
                    channel.send(ByteBuffer.allocate(1_300), to);
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterEach
    void stop() {
        isEnding = true;
        flood.join();
    }

    @Test
    void shouldLoseNothingForOthersWhenOneNeighbourIsOverloaded() throws Exception {
        try (Pings pings = Pings.between(source, behindFast, "0.02")) {
            pings.awaitFirst(PINGS);
            Traffic.tcpBothWays(source, behindFast, 4 << 20);
            pings.awaitAllAnd(PINGS);
        }
        assertEquals(0, sender.counter("SendBufferFull"));
        assertTrue(sender.connectedTo(slow));
    }

    @Test
    @Alone
    @Soak
    void shouldQueueAtMost100MillisecondsWhenOneNeighbourIsOverloaded() {
        String output =
                source.namespace()
                        .run("ping", "-nqc", "200", "-i", "0.05", "-W", "5", behindSlow.ip())
                        .stdout();

        double worst = Double.parseDouble(output.replaceAll("(?s).* = .*?/.*?/(.*?)/.*", "$1"));
        assertTrue(worst <= 100, output);
    }
}
