package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * Broadcasts from another host while a daemon starts. Each has a new source MAC, so no later frame
 * corrects what the daemon learns from it.
 */
@Soak
@Privileged
class RemoteMacsIT {
    private static final int PAUSE_MILLIS = 20;
    private static final short SOURCE_PREFIX = 0x0277;
    private static final short EXPERIMENTAL_TYPE = (short) 0x88B5;
    private static final Pattern OWNER =
            Pattern.compile("\"Mac\": *\"02:77:[^\"]*\",\\s*\"Name\": *\"([^\"]*)\"");

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldNotLearnRemoteMacsAsLocalWhenTheDaemonIsReplaced() throws Exception {
        verify("--datapath=vxlan");
    }

    @InKernelLab
    @ParameterizedTest
    @ValueSource(strings = {"--datapath=odp", "--datapath=odp --no-bridged-fastdp"})
    void shouldNotLearnRemoteMacsAsLocalWhenOpenVSwitchForwards(String flags) throws Exception {
        verify(flags.split(" "));
    }

    private void verify(String... datapath) throws Exception {
        Host remote = lab.host("remote");
        Host replaced = lab.host("replaced");
        lab.cable(remote, replaced);
        String[] flags =
                Stream.concat(Stream.of(datapath), Stream.of("--handover", remote.address()))
                        .toArray(String[]::new);
        remote.start(datapath);
        replaced.start(flags);
        remote.awaitCarriedBy("fastdp", replaced);
        Container sender = lab.attached(remote);
        sender.awaitReaches(lab.attached(replaced), Host.SOON);
        AtomicInteger sent = new AtomicInteger();

        try (PacketPort port = PacketPort.onLink(sender.namespace(), "ethwe", false);
                ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            var _ =
                    timer.scheduleWithFixedDelay(
                            () -> port.send(broadcast(sent.incrementAndGet())),
                            0,
                            PAUSE_MILLIS,
                            TimeUnit.MILLISECONDS);
            replaced.kill();
            replaced.start(flags);
            assertOnlyOwner(remote, replaced);

            replaced.handOver(flags);
            assertOnlyOwner(remote, replaced);
        }
    }

    private static void assertOnlyOwner(Host owner, Host other) {
        for (Host host : List.of(other, owner)) {
            Await.until(
                    host.nickname() + " learns from the broadcasts",
                    Host.SOON,
                    () -> owners(host).contains(owner.peerName()));
            assertEquals(Set.of(owner.peerName()), owners(host), "as " + host.nickname() + " sees");
        }
    }

    private static Set<String> owners(Host host) {
        return OWNER.matcher(host.get("/report"))
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toSet());
    }

    private static byte[] broadcast(int number) {
        return ByteBuffer.allocate(64)
                .putShort((short) -1)
                .putInt(-1)
                .putShort(SOURCE_PREFIX)
                .putInt(number)
                .putShort(EXPERIMENTAL_TYPE)
                .array();
    }
}
