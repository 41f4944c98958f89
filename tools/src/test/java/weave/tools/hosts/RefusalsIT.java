package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * Peers that cannot join, or leave without a word: a clear line in the log and in status, and the
 * two that are well are not disturbed.
 */
@Privileged
class RefusalsIT {
    private static final String PASSWORD = "one long sentence for all of us";
    private static final String REAL_TIMERS = "--time-scale=1";
    private static final Duration HEARTBEAT_TIME = Duration.ofSeconds(180);

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private Host other;
    private Container left;
    private Container right;
    private ConnectionLine before;

    private void startTwoThatAreWell(String timers) {
        one = lab.host("one").with("WEAVE_PASSWORD", PASSWORD);
        two = lab.host("two").with("WEAVE_PASSWORD", PASSWORD);
        other = lab.host("other");
        lab.network(Lab.ETHERNET_MTU, one, two, other);
        one.start(timers);
        two.start(timers, "--peers=" + one.address());
        one.awaitConnectedTo(two);
        left = lab.container(one);
        right = lab.container(two);
        left.awaitReaches(right, Host.SOON);
        before = connectionToTwo();
    }

    @AfterEach
    void theTwoShouldNotBeDisturbed() {
        left.awaitReaches(right, Host.SOON);
        // The same TCP connection as before: the port that two dialled from.
        assertEquals(before.address(), connectionToTwo().address());
    }

    private ConnectionLine connectionToTwo() {
        return one.connections().stream().filter(line -> line.names(two)).findFirst().orElseThrow();
    }

    @Test
    void shouldRefuseAPeerWhenItsPasswordOrNameIsWrong() {
        startTwoThatAreWell(REAL_TIMERS);
        assertRefusedWithoutThePassword();
        other.terminate();
        assertRefusedWithAWrongPassword();
        other.terminate();
        assertRefusedWithAnothersName();
    }

    private void assertRefusedWithAnothersName() {
        other.with("WEAVE_PASSWORD", PASSWORD)
                .launch(
                        "--name=" + one.peerName(),
                        "--db-prefix=" + other.folder().resolve("namesake"),
                        "--peers=" + one.address());
        one.awaitLog("collision", Host.SOON);
        other.awaitLog("collision", Host.SOON);
        other.awaitConnection("failed", "collision", Host.SOON);
    }

    private void assertRefusedWithAWrongPassword() {
        other.with("WEAVE_PASSWORD", "not that sentence").start("--peers=" + one.address());
        other.awaitConnection(
                "failed|retrying", "(?i)decrypt|password|reset|EOF|closed", Host.SOON);
        one.awaitLog("(?i)decrypt|password", Host.SOON);
        assertFalse(one.connectedTo(other));
    }

    private void assertRefusedWithoutThePassword() {
        other.start("--peers=" + one.address());
        other.awaitConnection("failed|retrying", "(?i)password", Host.SOON);
        one.awaitLog("(?i)password specified", Host.SOON);
        assertFalse(one.connectedTo(other));
    }

    @Soak
    @Test
    void shouldGiveUpAPeerAndTakeItBackWhenItStopsAnswering() {
        assertGivenUpAndTakenBack(Lab.SHORT_TIMERS);
    }

    @Soak
    @Test
    void shouldGiveUpAPeerAndTakeItBackWhenTimersAreReal() {
        assertGivenUpAndTakenBack(REAL_TIMERS);
    }

    private void assertGivenUpAndTakenBack(String timers) {
        startTwoThatAreWell(timers);
        other.with("WEAVE_PASSWORD", PASSWORD).start(timers, "--peers=" + one.address());
        other.awaitConnectedTo(one, two);
        Container third = lab.container(other);
        third.awaitReaches(left, Host.SOON);
        other.pause();
        one.awaitLog("(?i)" + other.peerName() + ".*(time|heartbeat)", HEARTBEAT_TIME);
        assertFalse(one.connectedTo(other));
        left.awaitReaches(right, Host.SOON);
        other.resume();
        other.awaitConnectedTo(one, two);
        third.awaitReaches(left, Host.SOON);
    }
}
