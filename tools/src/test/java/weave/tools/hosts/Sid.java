package weave.tools.hosts;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Docker, Compose and containerd of Debian sid. {@code tools/check --soak sid} unpacks them and
 * runs the tests with the tag {@link #TAG}; otherwise those tests use the installed programs.
 */
final class Sid {
    static final String TAG = "sid";

    /** Marks a test with {@link #TAG} that the installed programs cannot run. */
    static final String ONLY = "sid-only";

    /** The unpacked {@code /usr}; empty in the gate. */
    static final Optional<Path> USR =
            Optional.ofNullable(System.getenv("WEAVED_SID")).map(Path::of);

    /** Sid's Compose, or else the installed one. */
    static final String COMPOSE =
            USR.map(usr -> usr + "/bin/docker-compose").orElse("docker-compose");

    private Sid() {}
}
