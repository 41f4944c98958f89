package weave.tools.membership;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import weave.core.peer.PeerName;
import weave.gossip.membership.Member;
import weave.gossip.membership.NickNames;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.topology.Peer;
import weave.gossip.topology.PeerRecord;
import weave.tools.support.AtomicFile;
import weave.tools.support.task.Failures;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * When each member was last reachable from this host, and under which nickname. The file is written
 * when a member joins or leaves and when the daemon stops, so after a crash its times may be too
 * early.
 */
final class LastSeen implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");
    private static final Duration WRITE_PAUSE = Duration.ofSeconds(30);
    private static final long LOOP_TIMEOUT_SECONDS = 5;

    /** The first word of a nickname's line. These lines come last: earlier versions stop there. */
    private static final String NICKNAME = "nickname";

    private final Path file;
    private final String ownNickName;
    private final MeshRouter mesh;
    private final Executor loop;
    private final InstantSource clock;
    private final Task writer = new Task("last seen", this::write).pause(WRITE_PAUSE).quiet();

    /** Used on the control loop. */
    private final Map<PeerName, Instant> times = new HashMap<>();

    private final Map<PeerName, String> nickNames = new HashMap<>();

    private volatile boolean isMember;

    /**
     * @param mesh has not started yet
     */
    LastSeen(Path file, String ownNickName, MeshRouter mesh, Executor loop, InstantSource clock) {
        this.file = file;
        this.ownNickName = ownNickName;
        this.mesh = mesh;
        this.loop = loop;
        this.clock = clock;
        read();
        mesh.onPeersRemoved(this::left);
    }

    private void read() {
        try {
            for (String line : Files.readAllLines(file)) {
                String[] fields = line.split(" ", 3);
                if (fields.length == 3 && fields[0].equals(NICKNAME)) {
                    nickNames.put(PeerName.parse(fields[1]), fields[2]);
                } else {
                    times.put(PeerName.parse(fields[0]), Instant.parse(fields[fields.length - 1]));
                }
            }
        } catch (IOException | IllegalArgumentException | DateTimeException _) {
            // The remaining times are unknown.
        }
    }

    void start(Scheduler scheduler) {
        scheduler.add(writer);
    }

    /** Notes the reachable members, once a new one has had time to connect. */
    void rosterChanged() {
        isMember = true;
        writer.triggerAfter(WRITE_PAUSE);
    }

    /** On the control loop. */
    boolean isReachable(PeerName name) {
        return name.equals(mesh.name()) || mesh.routes().nextHop(name).isPresent();
    }

    /** On the control loop. */
    Optional<Instant> of(PeerName name) {
        return isReachable(name)
                ? Optional.of(clock.instant())
                : Optional.ofNullable(times.get(name));
    }

    /** On the control loop. */
    Optional<String> nickNameOf(PeerName name) {
        return name.equals(mesh.name())
                ? Optional.of(ownNickName)
                : mesh.peers()
                        .find(name)
                        .map(Peer::nickName)
                        .filter(it -> !it.isEmpty())
                        .or(() -> Optional.ofNullable(nickNames.get(name)));
    }

    private void left(List<PeerRecord> peers) {
        mesh.membership()
                .current()
                .ifPresent(own -> {
                    for (PeerRecord peer : peers) {
                        if (own.roster().members().stream()
                                .anyMatch(it -> it.name().equals(peer.name()))) {
                            note(peer.name(), peer.nickName());
                            writer.trigger();
                        }
                    }
                });
    }

    private void note(PeerName name, String nickName) {
        times.put(name, clock.instant());
        if (!nickName.isEmpty()) {
            nickNames.put(name, NickNames.clean(nickName));
        }
    }

    private String text() {
        Set<PeerName> listed = new HashSet<>();
        for (Member member : mesh.membership().current().orElseThrow().roster().members()) {
            listed.add(member.name());
            if (member.isLive() && isReachable(member.name())) {
                note(member.name(), nickNameOf(member.name()).orElse(""));
            }
        }
        // Ephemeral hosts leave no trace.
        times.keySet().retainAll(listed);
        nickNames.keySet().retainAll(listed);
        StringBuilder text = new StringBuilder();
        times.forEach((name, time) -> text.append(name).append(' ').append(time).append('\n'));
        nickNames.forEach((name, it) -> text.append("%s %s %s\n".formatted(NICKNAME, name, it)));
        return text.toString();
    }

    private void write()
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        String text =
                CompletableFuture.supplyAsync(this::text, loop)
                        .get(LOOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        AtomicFile.replacePrivately(file, text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        writer.close();
        try {
            if (isMember) {
                write();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IOException | ExecutionException | TimeoutException e) {
            LOG.log(Level.DEBUG, "cannot write " + file + ": " + Failures.text(e));
        }
    }
}
