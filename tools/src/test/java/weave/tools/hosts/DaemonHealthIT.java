package weave.tools.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import weave.testkit.Await;
import weave.testkit.Privileged;

/** The line by which {@code tools/check} decides whether a failed class may run again. */
@Privileged
class DaemonHealthIT {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "afterAKill  | healthy",
                "afterACrash | the daemon of one crashed with status 137",
                "inAHang     | the daemon of one does not respond",
                "afterAnError | one/weaved.log shows: Exception in thread \"",
                "byTimeout   | the failure shows: () timed out after 1 second"
            })
    void shouldNameTheFaultOfTheDaemonWhenATestFails(String sample, String verdict) {
        String prefix = "--- daemons of " + Sample.class.getName() + ": ";
        assertEquals(
                List.of(prefix + verdict),
                outputOf(sample).lines().filter(line -> line.startsWith(prefix)).toList());
    }

    private static String outputOf(String sample) {
        PrintStream original = System.out;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, UTF_8));
        try {
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(selectMethod(Sample.class, sample))
                                    .enableImplicitConfigurationParameters(false)
                                    .build());
        } finally {
            System.setOut(original);
        }
        return output.toString(UTF_8);
    }

    /** Only the test above runs this class. Each method fails. */
    static class Sample {
        @RegisterExtension final Lab lab = Lab.sleeve();

        @Test
        void afterAKill() {
            Host host = lab.host("one").start();
            host.kill();
            host.launch();
            fail("on purpose");
        }

        @Test
        void afterACrash() {
            Host host = lab.host("one").start();
            host.signal("KILL", host.pid());
            Await.until("it ends", Host.SOON, () -> !host.isRunning());
            host.start();
            fail("on purpose");
        }

        @Test
        void inAHang() {
            lab.host("one").start().pause();
            fail("on purpose");
        }

        @Test
        void afterAnError() {
            Host host = lab.host("one").by("sh", "-c", "echo 'Exception in thread \"main\"'");
            host.launch();
            host.awaitExit();
            fail("on purpose");
        }

        @Test
        @Timeout(1)
        void byTimeout() throws InterruptedException {
            Thread.currentThread().join(Duration.ofMinutes(1));
        }
    }
}
