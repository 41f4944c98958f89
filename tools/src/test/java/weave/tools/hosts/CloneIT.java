package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** A second running host with the name of an established peer. */
@Privileged
class CloneIT {
    private static final int READY = 200;
    private static final int NOT_READY = 503;

    @RegisterExtension final Lab lab = new Lab();

    private Host twin;
    private Host third;
    private Host clone;

    @BeforeEach
    void makeHosts() {
        twin = lab.host("twin");
        third = lab.host("third");
        clone = lab.host("clone");
        lab.network(Lab.ETHERNET_MTU, twin, third, clone);
    }

    @Test
    void shouldKeepACloneOutWhenItsTwinRunsAndAdmitItWhenRestartedLater() {
        String before = connectTwin();
        launchClone();
        assertKeptOut(before);
        twin.terminate();
        clone.terminate();
        launchClone();
        clone.awaitAnswers();
        Await.until("the clone is connected", Host.SOON, () -> clone.connectedTo(third));
    }

    @Soak
    @Test
    void shouldKeepACloneOutWhenItsTwinStallsBeyondTheTimeout() throws InterruptedException {
        String before = connectTwin();
        twin.pause();
        try {
            launchClone();
            third.awaitLog(clone.address() + ".* connection accepted", Host.SOON);
            TimeUnit.SECONDS.sleep(8);
            assertEquals(NOT_READY, status(clone));
        } finally {
            twin.resume();
        }
        assertKeptOut(before);
    }

    @Soak
    @Test
    void shouldAdmitANamesakeWhenTheOldConnectionIsHalfOpen() {
        connectTwin();
        twin.namespace().ip("addr flush to " + twin.address());
        twin.kill();
        launchClone();
        third.awaitLog("no response, and the peer has restarted", Host.SOON);
        clone.awaitAnswers();
        Await.until("it is connected", Host.SOON, () -> clone.connectedTo(third));
        assertFalse(clone.log().stream().anyMatch(line -> line.contains("collision")));
    }

    /** Returns the address and port from which the twin is connected. */
    private String connectTwin() {
        third.start("--time-scale=1");
        twin.start("--time-scale=1", "--peers=" + third.address());
        twin.awaitConnectedTo(third);
        return third.connections().getFirst().address();
    }

    private void launchClone() {
        clone.launch("--name=" + twin.peerName(), "--time-scale=1", "--peers=" + third.address());
    }

    private void assertKeptOut(String twinsConnection) {
        clone.awaitLog(twin.address() + " is already running as .* stays out", Host.SOON);
        String warning = clone.address() + " has the name of the running peer";
        third.awaitLog(warning, Host.SOON);
        twin.awaitLog(warning, Host.SOON);
        clone.awaitConnection("failed|retrying", "peer names collision", Host.SOON);
        assertEquals(NOT_READY, status(clone));
        assertEquals(READY, status(twin));
        assertEquals(1, third.connections().size());
        assertEquals(twinsConnection, third.connections().getFirst().address());
    }

    private static int status(Host host) {
        return host.http("GET", "/status", "").code();
    }
}
