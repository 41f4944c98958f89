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
                    "Frames read at a time, 1 to 1024. [32 from the bridge, 64 from the network]")
    String batch;

    @Option(
            names = "--queues",
            paramLabel = "<count>",
            description = "Parallel dataplane queues, 1 to 8. [one per 4 CPUs]")
    String queues;

    @Option(
            names = "--lanes",
            paramLabel = "off|<count>",
            description = "UDP source ports for bulk sleeve traffic to a peer, 1 (off) to 16. [16]")
    String lanes;

    @Option(
            names = "--idle",
            paramLabel = "block|yield|spin",
            description = "Idle dataplane threads sleep (block) or busy-wait. [block]")
    String idle;

    @Option(
            names = "--threads",
            paramLabel = "auto|shared|dedicated|adaptive",
            description =
                    "Threads per queue: shared (one), dedicated (two) or adaptive (two under"
                            + " load). [auto: adaptive from 4 CPUs, else shared]")
    String threads;

    @Option(
            names = "--cpus",
            paramLabel = "<list>",
            description = "Pin dataplane threads to CPUs, such as 2,3 or 4-7.")
    String cpus;

    @Option(
            names = "--huge-pages",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Keep packet buffers in huge pages.")
    boolean hugePages;

    @Option(
            names = "--busy-poll",
            paramLabel = "<microseconds>",
            description = "Time to busy-poll the NIC, up to 10000. [0]")
    String busyPoll;

    @Option(
            names = "--socket-buffers",
            paramLabel = "<bytes>",
            description = "Size of the UDP socket buffers, 65536 to 1073741823. [8388608]")
    String socketBuffers;

    @Option(
            names = "--offloads",
            paramLabel = "on|off",
            description = "Use TSO, GSO, GRO and checksum offloads. [on]")
    String offloads;

    @Option(
            names = "--arp-answers",
            paramLabel = "on|off",
            description = "Answer ARP and NDP locally instead of flooding. [on]")
    String arpAnswers;

    @Option(
            names = "--dscp",
            paramLabel = "auto|inherit|off|<number>",
            description =
                    "DSCP of the outer header: a number from 0 to 63, or off for 0;"
                            + " inherit copies the DSCP of the container's packet; auto copies it"
                            + " only on unencrypted connections. [auto]")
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
