package weave.tools.membership;

import java.io.IOException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Optional;
import weave.gossip.membership.HostIdentity;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.FileTrouble;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/** Checks that the identity in use would also be there at the next start. */
final class IdentityWatch implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final IdentityFile file;
    private final Scheduler scheduler;
    private final Task task =
            new Task("identity file", this::check).every(INTERVAL).pause(Duration.ofSeconds(1));

    private volatile Optional<HostIdentity> inUse = Optional.empty();
    private volatile Optional<Verdict> verdict = Optional.empty();

    private record Verdict(HostIdentity identity, Finding finding) {}

    IdentityWatch(IdentityFile file, Scheduler scheduler) {
        this.file = file;
        this.scheduler = scheduler;
    }

    /** The task runs only on a member. */
    void expect(HostIdentity identity) {
        if (inUse.filter(identity::equals).isEmpty()) {
            inUse = Optional.of(identity);
            scheduler.start(task);
        }
    }

    /** The last result. The file is checked again, for the next caller. */
    Optional<Finding> finding() {
        task.trigger();
        return verdict.filter(it -> inUse.equals(Optional.of(it.identity))).map(Verdict::finding);
    }

    private void check() {
        HostIdentity expected = inUse.orElseThrow();
        verdict = examine(file, expected).map(finding -> new Verdict(expected, finding));
    }

    static Optional<Finding> examine(IdentityFile file, HostIdentity expected) {
        String path = file.path().toString();
        try {
            if (!MessageDigest.isEqual(file.read().encode(), expected.encode())) {
                return Optional.of(unusable(path, "it holds another key now"));
            }
            return file.isExposed() ? Optional.of(exposed(path)) : Optional.empty();
        } catch (IOException e) {
            return Optional.of(unusable(path, FileTrouble.reason(e)));
        }
    }

    private static Finding unusable(String path, String why) {
        return Finding.fail(
                Reasons.IDENTITY_FILE_UNUSABLE,
                path,
                "this host's key is no longer in %s: %s; the next restart ends its membership"
                        .formatted(path, why),
                "restore the file; or, before weaved restarts, revoke this host on another"
                        + " administrator (promote one if there is none), and run `weave join`"
                        + " here with a new token");
    }

    private static Finding exposed(String path) {
        return Finding.warn(
                Reasons.IDENTITY_FILE_EXPOSED,
                path,
                "other local users have access to this host's key in " + path,
                "chmod 600 "
                        + path
                        + "; if the key may have been copied, revoke this host and"
                        + " join again");
    }

    @Override
    public void close() {
        task.cancel();
    }
}
