package weave.tools.datapath.uplink;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import weave.xdp.port.UplinkSample;
import weave.xdp.socket.RingIndices;
import weave.xdp.socket.XdpCounts;

/**
 * Decides from one {@link UplinkSample} a second whether AF_XDP loses traffic that the kernel's
 * sockets would carry. Overload is no such loss, nor is a single event: a symptom has to show in
 * several samples. It does no I/O and has no clock.
 */
final class LossDetector {
    /**
     * Evidence is forgotten after so many samples. It covers several heartbeats of an idle mesh.
     */
    static final int WINDOW = 60;

    private static final int SAMPLES_MIN = 3;

    /** A ring that has work and does not move for so many samples is stalled. */
    static final int STALL_SAMPLES = 5;

    /** Some drivers report completions in batches; none is known to hold back more. */
    private static final int COMPLETIONS_HELD_MAX = 64;

    /** Packets in the middle of a NAPI poll look lost; losses below one in so many are ignored. */
    private static final int LOSS_RATIO = 20;

    /** With fewer packets in a second the fill ring cannot have run empty. */
    private static final int PACKETS_WITHOUT_OVERLOAD = 512;

    private enum Symptom {
        TRUNCATED(1, "the NIC truncated %d packets: its receive buffers are too short"),
        UNDELIVERED(1, "%d packets were redirected to AF_XDP sockets and never arrived"),
        // A neighbour with a larger MTU causes fewer while it searches for the path MTU.
        DROPPED(256, "the kernel dropped %d packets at AF_XDP sockets that had room"),
        INVALID(1, "the kernel rejected %d descriptors as invalid");

        private final long packetsMin;
        private final String text;

        Symptom(long packetsMin, String text) {
            this.packetsMin = packetsMin;
            this.text = text;
        }
    }

    private record Evidence(long sample, long packets) {}

    /** For how many samples in a row each ring of a socket has not moved. */
    private static final class Stalls {
        int unsent;
        int uncompleted;
        int starved;
    }

    private final Map<Symptom, Deque<Evidence>> evidence = new EnumMap<>(Symptom.class);
    private long samples;
    private UplinkSample previous;
    private Stalls[] stalls;
    private long undeliveredMax;

    /** The next sample is not compared with the last, as the link was down between them. */
    void interrupt() {
        previous = null;
    }

    /** Forgets everything, for new sockets. */
    void reset() {
        interrupt();
        evidence.clear();
    }

    /** Takes the next sample. Returns the cause of the loss; empty if there is none. */
    Optional<String> check(UplinkSample now) {
        samples++;
        UplinkSample before = previous;
        previous = now;
        if (before == null) {
            stalls = now.sockets().stream().map(_ -> new Stalls()).toArray(Stalls[]::new);
            undeliveredMax = undelivered(now);
            return verdict();
        }
        note(Symptom.TRUNCATED, now.truncated() - before.truncated());
        long undelivered = undelivered(now) - undeliveredMax;
        undeliveredMax += Math.max(0, undelivered);
        if (undelivered * LOSS_RATIO >= now.redirected() - before.redirected()) {
            note(Symptom.UNDELIVERED, undelivered);
        }
        noteDrops(before, now);
        Optional<String> stall = Optional.empty();
        for (int i = 0; i < stalls.length; i++) {
            Optional<String> one =
                    stall(stalls[i], before.sockets().get(i).rings(), now.sockets().get(i));
            stall = stall.or(() -> one);
        }
        return stall.or(this::verdict);
    }

    /** Redirected packets that are neither received, nor waiting, nor counted as dropped. */
    private static long undelivered(UplinkSample sample) {
        XdpCounts drops = drops(sample);
        return sample.redirected() - arrived(sample) - drops.dropped() - drops.ringFull();
    }

    private static long arrived(UplinkSample sample) {
        return sample.received()
                + sample.sockets().stream().mapToLong(one -> one.rings().unread()).sum();
    }

    private static XdpCounts drops(UplinkSample sample) {
        return sample.sockets().stream()
                .map(UplinkSample.Socket::drops)
                .reduce(XdpCounts.NONE, XdpCounts::plus);
    }

    private void noteDrops(UplinkSample before, UplinkSample now) {
        XdpCounts then = drops(before);
        XdpCounts drops = drops(now);
        note(Symptom.INVALID, drops.invalid() - then.invalid());
        // The kernel counts an empty fill ring as a drop, too, and not always as an empty ring.
        boolean isOverloaded =
                drops.withoutMemory() != then.withoutMemory()
                        || drops.ringFull() != then.ringFull()
                        || arrived(now) - before.received() >= PACKETS_WITHOUT_OVERLOAD;
        if (!isOverloaded) {
            note(Symptom.DROPPED, drops.dropped() - then.dropped());
        }
    }

    private static Optional<String> stall(
            Stalls stalls, RingIndices before, UplinkSample.Socket socket) {
        RingIndices now = socket.rings();
        // With a full completion ring the kernel waits for egress.
        boolean maySend = socket.isActive() && now.unreaped() < socket.ringSize();
        boolean isUnsent =
                maySend && before.unsent() > 0 && now.txConsumer() == before.txConsumer();
        boolean isUncompleted =
                maySend
                        && before.uncompleted() > COMPLETIONS_HELD_MAX
                        && now.completionProducer() == before.completionProducer();
        boolean isStarved =
                socket.isActive()
                        && now.isDriverStarved()
                        && now.rxProducer() == before.rxProducer();
        stalls.unsent = isUnsent ? stalls.unsent + 1 : 0;
        stalls.uncompleted = isUncompleted ? stalls.uncompleted + 1 : 0;
        stalls.starved = isStarved ? stalls.starved + 1 : 0;
        String queue = socket.nic() + " queue " + socket.queue();
        if (Math.max(stalls.unsent, stalls.uncompleted) >= STALL_SAMPLES) {
            return Optional.of(
                    queue
                            + " stopped sending: "
                            + now.uncompleted()
                            + " submitted frames are not completed");
        }
        return stalls.starved >= STALL_SAMPLES
                ? Optional.of(
                        queue
                                + " stopped receiving: the driver takes no buffers from the fill"
                                + " ring")
                : Optional.empty();
    }

    private void note(Symptom symptom, long packets) {
        if (packets > 0) {
            Deque<Evidence> all = evidence.computeIfAbsent(symptom, _ -> new ArrayDeque<>());
            all.add(new Evidence(samples, packets));
        }
    }

    private Optional<String> verdict() {
        evidence.values().forEach(all -> all.removeIf(one -> samples - one.sample() >= WINDOW));
        for (Map.Entry<Symptom, Deque<Evidence>> entry : evidence.entrySet()) {
            long packets = entry.getValue().stream().mapToLong(Evidence::packets).sum();
            if (entry.getValue().size() >= SAMPLES_MIN && packets >= entry.getKey().packetsMin) {
                return Optional.of(entry.getKey().text.replace("%d", Long.toString(packets)));
            }
        }
        return Optional.empty();
    }
}
