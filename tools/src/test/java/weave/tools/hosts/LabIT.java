package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import weave.testkit.Privileged;

/** One test's damage to shared hosts does not reach the next test. */
@Privileged
class LabIT {
    @Test
    void shouldRebuildSharedHostsOnlyWhenATestHasDamagedThem() {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(Sample.class))
                                .configurationParameter(
                                        "junit.jupiter.extensions.autodetection.enabled", "false")
                                .build(),
                        listener);
        List<String> failures =
                listener.getSummary().getFailures().stream()
                        .map(failure -> failure.getException().getMessage())
                        .toList();
        assertEquals(List.of("on purpose"), failures);
        assertEquals(4, listener.getSummary().getTestsSucceededCount());
    }

    /** Only the test above runs this class. */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    static class Sample {
        @RegisterExtension final Lab lab = Lab.sleeve();

        private final List<Host> built = new ArrayList<>();

        @BeforeAll
        void startHost() {
            built.add(lab.host("one").start());
        }

        @Test
        @Order(1)
        void shouldHaveAHostWhenItRunsFirst() {
            assertBuilds(1);
        }

        @Test
        @Order(2)
        void shouldKeepTheHostWhenTheLastTestPassed() {
            assertBuilds(1);
            throw new AssertionError("on purpose");
        }

        @Test
        @Order(3)
        void shouldHaveANewHostWhenTheLastTestFailed() {
            assertBuilds(2);
            built.getLast().kill();
        }

        @Test
        @Order(4)
        @DirtiesLab
        void shouldHaveANewHostWhenItsDaemonEnded() {
            assertBuilds(3);
        }

        @Test
        @Order(5)
        void shouldHaveANewHostWhenTheLastTestDirtiedIt() {
            assertBuilds(4);
        }

        private void assertBuilds(int count) {
            assertEquals(count, built.size());
            assertTrue(built.getLast().answers());
        }
    }
}
