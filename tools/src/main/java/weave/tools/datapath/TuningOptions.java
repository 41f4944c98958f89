package weave.tools.datapath;

import picocli.CommandLine.Option;
import weave.core.sleeve.LaneNames;
import weave.core.tuning.Dscp;
import weave.core.tuning.IdleMode;
import weave.core.tuning.ThreadingMode;
import weave.core.tuning.Tuning;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flags that say how to use the machine, as they were given; {@code null} if not. */
public final class TuningOptions implements FlagGroup<Tuning> {
    private static final int SOCKET_BUFFER_LENGTH_MIN = 64 * 1024;

    /** The kernel doubles it, and counts in an int. */
    private static final int SOCKET_BUFFER_LENGTH_MAX = Integer.MAX_VALUE / 2;

    /** More would hold up the agents' other work. */
    private static final int BUSY_POLL_MICROS_MAX = 10_000;

    @Option(
            names = "--batch",
            paramLabel = "<count>",
            description =
                    "Batch size: frames or UDP messages read at a time, 1 to 1024. [32 from the"
                            + " bridge, 64 from the network]")
    String batch;

    @Option(
            names = "--queues",
            paramLabel = "<count>",
            description =
                    "Number of parallel dataplane queues (multiqueue), 1 to 8. Each lane uses"
                            + " one queue. [one per 4 CPUs]")
    String queues;

    @Option(
            names = "--lanes",
            paramLabel = "off|<count>",
            description =
                    "Spread bulk sleeve traffic to a weaved peer over up to this many UDP source"
                            + " ports, 1 to 16; off is 1. [16]")
    String lanes;

    @Option(
            names = "--idle",
            paramLabel = "block|yield|spin",
            description =
                    "Idle strategy of the dataplane threads: block sleeps; yield and spin busy-wait"
                            + " for lower latency, with or without yielding the CPU. [block]")
    String idle;

    @Option(
            names = "--threads",
            paramLabel = "auto|shared|dedicated|adaptive",
            description =
                    "Dataplane threads per queue: shared (one for both directions), dedicated (one"
                        + " per direction) or adaptive (a second one under load). [auto: adaptive"
                        + " with 4 or more CPUs, else shared]")
    String threads;

    @Option(
            names = "--cpus",
            paramLabel = "<list>",
            description =
                    "CPU affinity: pin the dataplane threads to these CPUs, round-robin, such as"
                            + " 2,3 or 4-7. [any]")
    String cpus;

    @Option(
            names = "--huge-pages",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Keep packet buffers in reserved 2 MB huge pages, or in transparent huge pages"
                            + " if too few are reserved.")
    boolean hugePages;

    @Option(
            names = "--busy-poll",
            paramLabel = "<microseconds>",
            description =
                    "Time in microseconds that the kernel busy-polls the NIC (SO_BUSY_POLL), 0 to"
                            + " 10000. [0: wait for interrupts]")
    String busyPoll;

    @Option(
            names = "--socket-buffers",
            paramLabel = "<bytes>",
            description =
                    "Size of the UDP socket receive and send buffers in bytes, 65536 to 1073741823."
                            + " [8388608]")
    String socketBuffers;

    @Option(
            names = "--offloads",
            paramLabel = "on|off",
            description =
                    "Use the kernel's segmentation (TSO, GSO), receive (GRO) and checksum offloads"
                            + " where available. [on]")
    String offloads;

    @Option(
            names = "--arp-answers",
            paramLabel = "on|off",
            description =
                    "ARP suppression: reply to ARP requests locally if the MAC address is known,"
                            + " instead of flooding them. [on]")
    String arpAnswers;

    @Option(
            names = "--dscp",
            paramLabel = "auto|inherit|off|<number>",
            description =
                    "DSCP of the packets between hosts: inherit copies it from the container's"
                            + " packet, auto does so unless the connection is encrypted, off sends"
                            + " 0, and 1 to 63 is a fixed code point. [auto]")
    String dscp;

    @Override
    public Tuning settings(NodeConfig node, Environment environment) {
        Tuning.Builder tuning = Tuning.builder();
        if (!Arguments.isEmpty(batch)) {
            tuning.batch(Arguments.number("--batch", batch, 1, Tuning.BATCH_MAX));
        }
        if (!Arguments.isEmpty(queues)) {
            tuning.queues(Arguments.number("--queues", queues, 1, Tuning.QUEUES_MAX));
        }
        tuning.lanes(lanes(lanes));
        tuning.idle(idle(idle));
        tuning.threads(threads(threads));
        tuning.cpus(Processors.parse(cpus));
        tuning.hugePages(hugePages);
        if (!Arguments.isEmpty(busyPoll)) {
            tuning.busyPollMicros(
                    Arguments.number("--busy-poll", busyPoll, 0, BUSY_POLL_MICROS_MAX));
        }
        if (!Arguments.isEmpty(socketBuffers)) {
            tuning.socketBufferLength(
                    Arguments.number(
                            "--socket-buffers",
                            socketBuffers,
                            SOCKET_BUFFER_LENGTH_MIN,
                            SOCKET_BUFFER_LENGTH_MAX));
        }
        return tuning.offloads(isOn("--offloads", offloads))
                .answersArp(isOn("--arp-answers", arpAnswers))
                .dscp(dscp(dscp))
                .build();
    }

    private static int lanes(String given) {
        String word = Arguments.word(given, Integer.toString(LaneNames.LANES_MAX));
        if (word.equals("off")) {
            return 1;
        }
        int count = word.matches("[0-9]{1,2}") ? Integer.parseInt(word) : 0;
        if (count < 1 || count > LaneNames.LANES_MAX) {
            throw Arguments.wrong("--lanes", given, "off, or 1 to " + LaneNames.LANES_MAX);
        }
        return count;
    }

    private static IdleMode idle(String given) {
        return switch (Arguments.word(given, "block")) {
            case "block" -> IdleMode.BLOCK;
            case "yield" -> IdleMode.YIELD;
            case "spin" -> IdleMode.SPIN;
            default -> throw Arguments.wrong("--idle", given, "block, yield or spin");
        };
    }

    private static ThreadingMode threads(String given) {
        return switch (Arguments.word(given, "auto")) {
            case "auto" -> ThreadingMode.suited();
            case "shared" -> ThreadingMode.SHARED;
            case "dedicated" -> ThreadingMode.DEDICATED;
            case "adaptive" -> ThreadingMode.ADAPTIVE;
            default ->
                    throw Arguments.wrong(
                            "--threads", given, "auto, shared, dedicated or adaptive");
        };
    }

    private static Dscp dscp(String given) {
        String word = Arguments.word(given, "auto");
        if (word.matches("[0-9]{1,2}") && Integer.parseInt(word) <= Dscp.CODE_POINT_MAX) {
            return Dscp.fixed(Integer.parseInt(word));
        }
        return switch (word) {
            case "auto" -> Dscp.AUTO;
            case "inherit" -> Dscp.INHERIT;
            case "off" -> Dscp.OFF;
            default -> throw Arguments.wrong("--dscp", given, "auto, inherit, off or 0 to 63");
        };
    }

    private static boolean isOn(String flag, String given) {
        return switch (Arguments.word(given, "on")) {
            case "on", "true", "yes" -> true;
            case "off", "false", "no" -> false;
            default -> throw Arguments.wrong(flag, given, "on or off");
        };
    }
}
