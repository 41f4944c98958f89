package weave.tools.hosts;

import static weave.tools.hosts.DockerHistory.Step.ATTACH;
import static weave.tools.hosts.DockerHistory.Step.CONNECT;
import static weave.tools.hosts.DockerHistory.Step.DISCONNECT;
import static weave.tools.hosts.DockerHistory.Step.PRUNE_ALL;
import static weave.tools.hosts.DockerHistory.Step.PRUNE_NETWORKS;
import static weave.tools.hosts.DockerHistory.Step.REMOVE;
import static weave.tools.hosts.DockerHistory.Step.RENAME;
import static weave.tools.hosts.DockerHistory.Step.RUN;
import static weave.tools.hosts.DockerHistory.Step.RUN_WITH_LABEL;
import static weave.tools.hosts.DockerHistory.Step.START;
import static weave.tools.hosts.DockerHistory.Step.STOP;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import weave.testkit.Privileged;
import weave.testkit.Seed;
import weave.testkit.Soak;
import weave.tools.hosts.DockerHistory.Outage;
import weave.tools.hosts.DockerHistory.Step;

/** Names, addresses and veth pairs converge to what Docker lists, whatever happened before. */
@Privileged
class DockerHistoryIT {
    @RegisterExtension final Lab lab = new Lab();

    @Test
    @Tag(Sid.TAG)
    void shouldConvergeWhenEveryKindOfStepAndOutageOccurs() throws IOException {
        try (DockerHistory history = new DockerHistory(lab, Seed.next(DockerHistoryIT.class))) {
            history.begin();
            history.run(1, Outage.NONE, PRUNE_ALL, RUN, RUN, CONNECT);
            // Early, so that the grace period of the addresses passes during the other steps.
            history.run(1, Outage.DOCKER_FIRST, REMOVE, RENAME);
            history.run(0, Outage.NONE, RUN, STOP, PRUNE_NETWORKS, START, RUN, CONNECT, RENAME);
            history.run(0, Outage.DOCKER_FIRST, RUN_WITH_LABEL);
            history.run(1, Outage.NONE, RUN, ATTACH, CONNECT, DISCONNECT);
            history.run(1, Outage.WEAVED, RENAME, RUN_WITH_LABEL);
            history.run(1, Outage.DOCKER, RENAME, REMOVE);
            history.end();
        }
    }

    @Soak
    @Test
    void shouldKeepAnAttachmentWhenItsContainerLeavesANetworkAfterALiveRestore()
            throws IOException {
        try (DockerHistory history = new DockerHistory(lab, Seed.next(DockerHistoryIT.class))) {
            history.begin();
            history.run(1, Outage.NONE, RUN_WITH_LABEL);
            history.run(1, Outage.NONE, CONNECT);
            history.run(1, Outage.DOCKER, DISCONNECT);
        }
    }

    /** Without the driver, Docker takes a minute to remove the endpoint. */
    @ParameterizedTest
    @EnumSource(names = {"DISCONNECT", "STOP"})
    @Soak
    void shouldConvergeWhenAnAttachedContainerLeavesANetworkWhileWeavedIsDown(Step leaving)
            throws IOException {
        try (DockerHistory history = new DockerHistory(lab, Seed.next(DockerHistoryIT.class))) {
            history.begin();
            history.run(1, Outage.NONE, ATTACH, CONNECT);
            history.run(1, Outage.DOCKER);
            history.run(1, Outage.WEAVED, leaving);
        }
    }

    @Test
    @Soak
    void shouldConvergeWhenDockerGivesUpWaitingForTheDriverToRemoveAContainer() throws IOException {
        try (DockerHistory history = new DockerHistory(lab, Seed.next(DockerHistoryIT.class))) {
            history.begin();
            history.run(0, Outage.NONE, RUN);
            history.run(0, Outage.WEAVED, REMOVE);
            history.run(0, Outage.NONE, RUN);
            history.end();
        }
    }

    @RepeatedTest(3)
    @Soak
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void shouldConvergeWhenTheHistoryIsRandom() throws IOException {
        long seed = Seed.successive(DockerHistoryIT.class);
        try (DockerHistory history = new DockerHistory(lab, seed)) {
            history.begin();
            for (int left = Integer.getInteger("history.steps", 40); left > 0; left--) {
                history.runRandom();
            }
            history.end();
        }
    }
}
