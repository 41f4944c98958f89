package weave.bench.carrier;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import weave.bench.lab.BenchException;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;

/** Our daemon on both hosts, started as an operator does it. */
public final class Weaved implements Carrier {
    private static final String BRIDGE = "weave";
    private static final String LOG = "weaved.log";
    private static final String FAST = "fastdp";
    private static final String DIRECT = "direct";

    private final String name;
    private final String program;
    private final List<String> flags;
    private final String overlay;
    private final boolean isAttaching;
    private final Map<Side, Process> daemons = new EnumMap<>(Side.class);

    /** One of the hosts; {@code null} before {@link #up}. */
    private Namespace firstHost;

    private boolean isIpv6;
    private boolean isJoining;

    /**
     * @param name the name for this way to run it
     * @param program the path of weaved
     * @param flags flags for both sides, beyond the necessary ones
     */
    public Weaved(String name, String program, List<String> flags) {
        this(name, program, flags, null, false);
    }

    private Weaved(
            String name, String program, List<String> flags, String overlay, boolean isAttaching) {
        this.name = name;
        this.program = program;
        this.flags = List.copyOf(flags);
        this.overlay = overlay;
        this.isAttaching = isAttaching;
    }

    /** Makes a carrier that counts as up only when frames go by the kernel's fast datapath. */
    public static Weaved fast(String name, String program, List<String> flags) {
        return new Weaved(name, program, flags, FAST, false);
    }

    /** Makes a carrier with direct routing, whose measurements count only while that is in use. */
    public static Weaved direct(String name, String program, List<String> flags) {
        List<String> all = new ArrayList<>(flags);
        all.add("--direct-routing");
        return new Weaved(name, program, all, DIRECT, true);
    }

    /**
     * Makes such a carrier whose containers are plugged in by {@code weave attach}, so that the
     * daemon knows them before they send. The program {@code weave} is beside weaved.
     */
    public static Weaved attaching(String name, String program, List<String> flags) {
        return new Weaved(name, program, flags, FAST, true);
    }

    /** Returns this carrier with IPv6 between the hosts and between the containers. */
    public Weaved overIpv6() {
        Weaved copy = new Weaved(name, program, flags, overlay, isAttaching);
        copy.isIpv6 = true;
        return copy;
    }

    /** Returns this carrier with hosts that become members by {@code weave invite} and join. */
    public Weaved joining() {
        Weaved copy = new Weaved(name, program, flags, overlay, isAttaching);
        copy.isJoining = true;
        return copy;
    }

    @Override
    public boolean needsWarmUp() {
        return true;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> programs() {
        return List.of(program);
    }

    @Override
    public List<String> versionCommand() {
        return List.of(program, "--version");
    }

    /** Names the cipher that the daemons have negotiated, too. */
    @Override
    public String version() {
        String cipher = firstHost == null ? "" : WeavedStatus.cipher(firstHost);
        return Carrier.super.version() + (cipher.isEmpty() ? "" : ", " + cipher);
    }

    @Override
    public Ends up(Lab lab) {
        firstHost = lab.host(Side.LEFT);
        if (isIpv6) {
            lab.addHostIpv6();
        }
        start(lab, Side.LEFT);
        start(lab, Side.RIGHT);
        if (isJoining) {
            join(lab);
        }
        plug(lab, Side.LEFT);
        plug(lab, Side.RIGHT);
        if (overlay != null) {
            WeavedStatus.awaitCarriedBy(overlay, lab);
        }
        return isIpv6
                ? new Ends(
                        lab.container(Side.LEFT),
                        lab.container(Side.RIGHT),
                        lab.addContainerIpv6(Side.LEFT),
                        lab.addContainerIpv6(Side.RIGHT))
                : Ends.containers(lab);
    }

    @Override
    public void verifyPath() {
        if (DIRECT.equals(overlay)
                && !WeavedStatus.isCarriedBy(DIRECT, WeavedStatus.connections(firstHost))) {
            throw new BenchException("measurement discarded: direct routing has fallen back");
        }
    }

    /**
     * Replaces one host's daemon by a handover, and waits until the old one has exited. The flags
     * must include {@code --handover}.
     */
    public void handOver(Lab lab, Side side) {
        Process previous = daemons.get(side);
        // The two daemons meet in the first one's /run.
        List<String> command = besideDaemon(side);
        command.addAll(command(lab, side));
        Process next = lab.host(side).start(lab.file(side, LOG), command.toArray(String[]::new));
        Patience.until(
                Patience.SOON,
                () -> name + ": did not hand over: " + lab.lastLine(side, LOG),
                () -> {
                    if (!next.isAlive()) {
                        throw new BenchException(
                                name + ": the new daemon ended: " + lab.lastLine(side, LOG));
                    }
                    return !previous.isAlive();
                });
        daemons.put(side, next);
    }

    /** The process id of one host's daemon. */
    public long pid(Side side) {
        return daemons.get(side).pid();
    }

    private void start(Lab lab, Side side) {
        daemons.put(side, lab.host(side).startWithOwnRun(lab.file(side, LOG), command(lab, side)));
    }

    private List<String> command(Lab lab, Side side) {
        String peer =
                isIpv6 ? "[" + Lab.hostIpv6(side.other()) + "]:6783" : Lab.hostIp(side.other());
        List<String> command =
                new ArrayList<>(
                        List.of(
                                program,
                                "--interface=" + BRIDGE,
                                "--name=02:00:5e:00:53:0" + side.number(),
                                "--nickname=host" + side.number(),
                                "--db-prefix=" + lab.file(side, "state"),
                                "--http-addr=127.0.0.1:" + WeavedStatus.HTTP_PORT));
        if (!isJoining) {
            command.add("--peers=" + peer);
        }
        command.addAll(flags);
        return command;
    }

    /** The start of a command that sees a daemon's /run. */
    private List<String> besideDaemon(Side side) {
        String mounts = "--mount=/proc/" + pid(side) + "/ns/mnt";
        return new ArrayList<>(List.of("nsenter", mounts, "--wd=.", "--"));
    }

    private void join(Lab lab) {
        String printed = runAsRoot(lab, Side.LEFT, "invite", "--address=" + Lab.hostIp(Side.LEFT));
        runAsRoot(lab, Side.RIGHT, "join", printed.substring(printed.lastIndexOf(' ')).strip());
        WeavedStatus.awaitEncryption(lab);
    }

    /** Runs a command that needs the daemon's unix socket. */
    private String runAsRoot(Lab lab, Side side, String... arguments) {
        awaitBridge(lab, side);
        WeavedStatus.awaitAnswer(lab.host(side));
        List<String> command = besideDaemon(side);
        command.addAll(weave(arguments));
        return lab.host(side).output(command.toArray(String[]::new));
    }

    private void awaitBridge(Lab lab, Side side) {
        Patience.until(
                Patience.SOON,
                () -> name + ": did not create its bridge: " + lab.lastLine(side, LOG),
                () -> {
                    if (!daemons.get(side).isAlive()) {
                        throw new BenchException(name + ": ended: " + lab.lastLine(side, LOG));
                    }
                    return lab.host(side).hasDevice(BRIDGE);
                });
    }

    private void plug(Lab lab, Side side) {
        Namespace host = lab.host(side);
        awaitBridge(lab, side);
        if (isAttaching) {
            WeavedStatus.awaitAnswer(host);
            runCommand(host, "attach", Lab.containerCidr(side), lab.container(side).path());
        } else {
            lab.attach(side, BRIDGE, host.mtu(BRIDGE));
        }
    }

    /** Runs a command of {@code weave} against a host's daemon. It must succeed. */
    public void runCommand(Namespace host, String... arguments) {
        host.output(weave(arguments).toArray(String[]::new));
    }

    private List<String> weave(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(program).resolveSibling("weave").toString());
        command.add("--http-addr=127.0.0.1:" + WeavedStatus.HTTP_PORT);
        command.addAll(List.of(arguments));
        return command;
    }
}
