package weave.tools.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import weave.tools.cluster.ConnectionModel.Prediction;
import weave.tools.cluster.ProbeClients.Attempt;
import weave.tools.cluster.ProbeServers.Arrival;

/**
 * Compares one probe's real connections with its prediction.
 *
 * <p>A single request at a forbidden server is a mismatch. So are a damaged byte, a reset, and a
 * refusal where all servers are allowed. Only a timeout is retried, with several connections at
 * once. If all servers are allowed, all of these must succeed, so that a retry cannot hide one
 * blocked backend. If only some are, one must.
 */
final class PacketCheck {
    /** With one allowed backend in nine, 200 connections all miss it once in 10^10 times. */
    private static final List<Integer> CONNECTIONS_PER_WAVE = List.of(1, 8, 24, 24, 48, 48, 48);

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** For waves in which timeouts are expected, because some backends are forbidden. */
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(300);

    private static final int SHORT_WAVES = 3;

    private final Probe probe;
    private final Payload payload;
    private final Prediction prediction;
    private final List<Attempt> attempts = new ArrayList<>();
    private List<Attempt> wave = List.of();

    PacketCheck(Probe probe, Payload payload, Prediction prediction) {
        this.probe = probe;
        this.payload = payload;
        this.prediction = prediction;
    }

    static void runAll(List<PacketCheck> checks, ProbeClients clients) throws Exception {
        List<PacketCheck> open = checks;
        for (int i = 0; i < CONNECTIONS_PER_WAVE.size() && !open.isEmpty(); i++) {
            List<Attempt> all = new ArrayList<>();
            for (PacketCheck check : open) {
                all.addAll(check.nextWave(clients, CONNECTIONS_PER_WAVE.get(i)));
            }
            List<PacketCheck> certain =
                    open.stream().filter(one -> one.prediction.alwaysPasses()).toList();
            List<PacketCheck> awaited = certain.isEmpty() ? open : certain;
            clients.run(
                    all,
                    certain.isEmpty() && i < SHORT_WAVES ? SHORT_TIMEOUT : TIMEOUT,
                    () -> awaited.stream().noneMatch(PacketCheck::isWaiting));
            open = open.stream().filter(PacketCheck::isWaiting).toList();
        }
    }

    private List<Attempt> nextWave(ProbeClients clients, int connections) {
        wave = Stream.generate(() -> clients.prepare(probe, payload)).limit(connections).toList();
        attempts.addAll(wave);
        return wave;
    }

    private boolean isWaiting() {
        if (prediction.alwaysPasses()) {
            return !isRefused() && !wave.stream().allMatch(Attempt::hasResponse);
        }
        return !prediction.neverPasses()
                && !prediction.isSticky()
                && wave.stream().noneMatch(Attempt::hasResponse);
    }

    private boolean isRefused() {
        return prediction.alwaysPasses() && attempts.stream().anyMatch(Attempt::hasFailed);
    }

    /** Whether a connection that had to pass timed out. */
    boolean wasRetried() {
        return prediction.alwaysPasses() && attempts.size() > 1;
    }

    Optional<String> mismatch(Map<Long, Arrival> arrivals) {
        for (Attempt attempt : attempts) {
            Arrival arrival = arrivals.get(attempt.number());
            if (arrival != null && !prediction.allowed().contains(arrival.server())) {
                return describe("FORBIDDEN " + arrival + ", " + attempt);
            }
            if (attempt.isDamaged() || (arrival != null && arrival.isDamaged())) {
                return describe("DAMAGED " + attempt + ", " + arrival);
            }
            if (attempt.hasFailed() && arrival != null) {
                return describe("RESET " + attempt + ", " + arrival);
            }
            if (attempt.hasResponse()
                    && (arrival == null || !arrival.server().equals(attempt.response()))) {
                return describe("WRONG RESPONSE " + attempt + ", " + arrival);
            }
        }
        if (!isWaiting() && !isRefused()) {
            return Optional.empty();
        }
        List<Attempt> lost = attempts.stream().filter(one -> !one.hasResponse()).toList();
        Attempt sample =
                lost.stream().filter(Attempt::hasFailed).findFirst().orElse(lost.getLast());
        Arrival arrival = arrivals.get(sample.number());
        return describe(
                "BLOCKED %d of %d, such as %s, %s"
                        .formatted(
                                lost.size(),
                                attempts.size(),
                                sample,
                                arrival == null ? "no request arrived" : arrival));
    }

    private Optional<String> describe(String problem) {
        return Optional.of(this + ": " + problem);
    }

    @Override
    public String toString() {
        return probe + ", " + payload + ", model " + prediction.servers();
    }
}
