package weave.tools.cli.command;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import weave.tools.cli.client.WeaveClient;
import weave.tools.ipam.IpamPage;
import weave.tools.ipam.IpamReport;
import weave.tools.ipam.IpamState;
import weave.tools.support.http.BareHttp;
import weave.tools.support.task.Threads;

/** Says on stderr what a question waits for that is answered once there are addresses. */
public final class Patience {
    private static final Duration SILENCE = Duration.ofSeconds(2);

    private Patience() {}

    /** A question to the daemon. */
    public interface Question {
        BareHttp.Reply ask(WeaveClient client) throws IOException;
    }

    /**
     * Waits for the answer as long as it takes, and prints it.
     *
     * @return the exit status
     */
    public static int await(Invocation weave, Question question) throws IOException {
        return weave.print(ask(weave, question));
    }

    /** Waits likewise, and returns the response. */
    public static BareHttp.Reply ask(Invocation weave, Question question) throws IOException {
        Thread speaker = Threads.startOnPlatform("weave-progress", () -> speak(weave));
        try {
            return question.ask(weave.patientClient());
        } finally {
            speaker.interrupt();
        }
    }

    private static void speak(Invocation weave) {
        try {
            Thread.sleep(SILENCE);
            weave.report()
                    .ipam()
                    .flatMap(Patience::sentence)
                    .ifPresent(sentence -> weave.complain(sentence + "; see weave status ipam"));
        } catch (InterruptedException | IOException _) {
            // Answered meanwhile, or the question's failure tells.
        }
    }

    /** Empty if nothing is in the way. */
    private static Optional<String> sentence(IpamReport ipam) {
        return switch (IpamState.of(ipam)) {
            case IDLE, READY -> Optional.empty();
            case ELECTING ->
                    Optional.of(
                            "waiting for consensus (quorum: %d, known: %d)"
                                    .formatted(ipam.paxos().quorum(), ipam.paxos().knownNodes()));
            case PRIMING -> Optional.of("waiting for consensus of the other peers");
            case OWNERS_UNREACHABLE, SHORT_OF_ADDRESSES ->
                    Optional.of("waiting for IP address allocation: " + IpamPage.state(ipam));
        };
    }
}
