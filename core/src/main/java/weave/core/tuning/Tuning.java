package weave.core.tuning;

import java.util.List;
import java.util.stream.IntStream;
import weave.core.sleeve.LaneNames;

/**
 * How the dataplane uses the machine. The defaults suit a host that has other work to do; the rest
 * is for bare metal.
 *
 * @param captureBatch frames taken from the local port in one duty cycle, 1 to {@link #BATCH_MAX}
 * @param receiveBatch messages taken from the outer socket in one duty cycle, 1 to {@link
 *     #BATCH_MAX}
 * @param queues pairs of agents, each with a queue of the local port and outer sockets of its own,
 *     1 to {@link #QUEUES_MAX}
 * @param lanes the most lanes of a sleeve connection, 1 to 16
 * @param idle what an agent does while there is nothing to do
 * @param threads how the agents share threads
 * @param cpus the processors for the agents' threads, dealt out to them in turn; empty for any
 * @param hugePages whether the memory of frames is to lie in huge pages
 * @param busyPollMicros how long the kernel looks for datagrams in the network card itself before
 *     it says that there are none; 0 for not at all
 * @param socketBufferLength of the outer sockets' queues in the kernel, in bytes each way
 * @param offloads whether super-frames, UDP segmentation and checksums left to others are used
 * @param answersArp whether ARP requests are answered here when the answer is known
 * @param dscp the DSCP of outer headers
 */
public record Tuning(
        int captureBatch,
        int receiveBatch,
        int queues,
        int lanes,
        IdleMode idle,
        ThreadingMode threads,
        List<Integer> cpus,
        boolean hugePages,
        int busyPollMicros,
        int socketBufferLength,
        boolean offloads,
        boolean answersArp,
        Dscp dscp) {
    /** The largest batch: the memory of frames has as many slots, and 1024 are 66 MB each way. */
    public static final int BATCH_MAX = 1024;

    /**
     * The most queues that memory and threads allow: every queue may have frames for every other.
     */
    public static final int QUEUES_MAX = 8;

    /** Cores for each queue: two for our threads, and two for the kernel and the containers. */
    private static final int CORES_PER_QUEUE = 4;

    /** Super-frames taken in one duty cycle: these are 2 MB, which a cache may still hold. */
    private static final int CAPTURE_BATCH_DEFAULT = 32;

    /**
     * Messages received in one duty cycle: recvmmsg amortises well at 64, and more only adds
     * latency.
     */
    public static final int RECEIVE_BATCH_DEFAULT = 64;

    /** Bytes of a socket's queue, so that a burst of super-frames fits. */
    public static final int SOCKET_BUFFER_LENGTH_DEFAULT = 8 * 1024 * 1024;

    public Tuning {
        assert captureBatch >= 1 && captureBatch <= BATCH_MAX : captureBatch;
        assert receiveBatch >= 1 && receiveBatch <= BATCH_MAX : receiveBatch;
        assert queues >= 1 && queues <= QUEUES_MAX : queues;
        cpus = List.copyOf(cpus);
    }

    /** The number of queues that suits a machine: one below 8 cores. */
    public static int queuesSuited(int cores) {
        return Math.clamp(cores / CORES_PER_QUEUE, 1, QUEUES_MAX);
    }

    /** The tuning that is right where nobody has decided otherwise. */
    public static Tuning defaults() {
        return builder().build();
    }

    /**
     * The processors for one of several threads; empty for any. Every thread gets one of its own if
     * there are enough, and those that are left over are dealt out, too.
     */
    public List<Integer> cpusOf(int thread, int threads) {
        if (cpus.size() <= threads) {
            return cpus.isEmpty() ? cpus : List.of(cpus.get(thread % cpus.size()));
        }
        return IntStream.range(0, cpus.size())
                .filter(index -> index % threads == thread)
                .mapToObj(cpus::get)
                .toList();
    }

    /** This tuning with another number of queues. */
    public Tuning withQueues(int count) {
        return with(count, threads);
    }

    /** This tuning with the agents on other threads. */
    public Tuning withThreads(ThreadingMode mode) {
        return with(queues, mode);
    }

    private Tuning with(int count, ThreadingMode mode) {
        return new Tuning(
                captureBatch,
                receiveBatch,
                count,
                lanes,
                idle,
                mode,
                cpus,
                hugePages,
                busyPollMicros,
                socketBufferLength,
                offloads,
                answersArp,
                dscp);
    }

    /** A builder that begins with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Collects what differs from the defaults. */
    public static final class Builder {
        private int captureBatch = CAPTURE_BATCH_DEFAULT;
        private int receiveBatch = RECEIVE_BATCH_DEFAULT;
        private int queues = queuesSuited(Runtime.getRuntime().availableProcessors());
        private int lanes = LaneNames.LANES_MAX;
        private IdleMode idle = IdleMode.BLOCK;
        private ThreadingMode threads = ThreadingMode.suited();
        private List<Integer> cpus = List.of();
        private boolean hugePages;
        private int busyPollMicros;
        private int socketBufferLength = SOCKET_BUFFER_LENGTH_DEFAULT;
        private boolean offloads = true;
        private boolean answersArp = true;
        private Dscp dscp = Dscp.AUTO;

        private Builder() {}

        /** Sets the batch of both directions. */
        public Builder batch(int frames) {
            captureBatch = frames;
            receiveBatch = frames;
            return this;
        }

        public Builder queues(int count) {
            queues = count;
            return this;
        }

        public Builder lanes(int count) {
            lanes = count;
            return this;
        }

        public Builder idle(IdleMode mode) {
            idle = mode;
            return this;
        }

        public Builder threads(ThreadingMode mode) {
            threads = mode;
            return this;
        }

        public Builder cpus(List<Integer> numbers) {
            cpus = numbers;
            return this;
        }

        public Builder hugePages(boolean wanted) {
            hugePages = wanted;
            return this;
        }

        public Builder busyPollMicros(int micros) {
            busyPollMicros = micros;
            return this;
        }

        public Builder socketBufferLength(int bytes) {
            socketBufferLength = bytes;
            return this;
        }

        public Builder offloads(boolean used) {
            offloads = used;
            return this;
        }

        public Builder answersArp(boolean answers) {
            answersArp = answers;
            return this;
        }

        public Builder dscp(Dscp choice) {
            dscp = choice;
            return this;
        }

        public Tuning build() {
            return new Tuning(
                    captureBatch,
                    receiveBatch,
                    queues,
                    lanes,
                    idle,
                    threads,
                    cpus,
                    hugePages,
                    busyPollMicros,
                    socketBufferLength,
                    offloads,
                    answersArp,
                    dscp);
        }
    }
}
