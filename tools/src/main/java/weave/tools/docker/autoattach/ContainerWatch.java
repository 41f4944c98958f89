package weave.tools.docker.autoattach;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import weave.tools.docker.DockerClient;

/** Hears from Docker who is started, and looks who runs whenever Docker is there again. */
final class ContainerWatch implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.docker");

    /** Docker may be replaced, and its containers wait. */
    private static final Duration BETWEEN_TRIES = Duration.ofSeconds(1);

    private static final String UNTIL_THEN = "no container is attached until Docker answers: ";

    private final DockerClient docker;
    private final AutoAttacher joiner;
    private final Thread thread =
            Thread.ofVirtual().name("weaved-joining").unstarted(this::followAll);
    private volatile String trouble;

    ContainerWatch(DockerClient docker, AutoAttacher joiner) {
        this.docker = docker;
        this.joiner = joiner;
    }

    void start() {
        thread.start();
    }

    /** Why nobody is attached at present; empty if they are. */
    Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    private void followAll() {
        try {
            while (true) {
                follow();
                Thread.sleep(BETWEEN_TRIES);
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private void follow() {
        try {
            docker.follow(new Told());
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                return; // The daemon ends, and Docker is well.
            }
            if (trouble == null) {
                LOG.log(Level.INFO, UNTIL_THEN + e.getMessage());
            }
            trouble = UNTIL_THEN + e.getMessage();
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "following Docker''s containers failed", bug);
        }
    }

    private final class Told implements DockerClient.Events {
        @Override
        public void begun() {
            try {
                docker.running()
                        .forEach((id, isRunning) -> {
                            if (isRunning) {
                                joiner.started(id);
                            }
                        });
                trouble = null;
            } catch (IOException e) {
                // Ends the following: at the next one, it is asked for again.
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void started(String id) {
            joiner.started(id);
        }

        @Override
        public void died(String id) {
            joiner.ended(id);
        }

        @Override
        public void destroyed(String id) {
            joiner.ended(id);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
