package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import weave.testkit.Await;
import weave.tools.check.DaemonFaults;

/** A machine with systemd, made of namespaces: see {@code src/test/package/machine}. */
final class Machine implements Shell, AutoCloseable {
    private static final Duration BOOT = Duration.ofSeconds(120);
    private static final List<Path> GROUPS =
            List.of(Path.of("/sys/fs/cgroup/unified"), Path.of("/sys/fs/cgroup"));

    private static final String SCRIPT =
            Path.of("src/test/package/machine").toAbsolutePath().toString();

    /** Mounts a disk in memory, which lasts until the standard input is closed. */
    private static final String DISK =
            """
            mount -t tmpfs tmpfs "$0"; cd "$0"; mkdir upper work root
            mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work overlay root
            echo mounted; exec cat
            """;

    private static final AtomicInteger COUNT = new AtomicInteger();

    private final String name =
            "weaved-test-" + ProcessHandle.current().pid() + "-" + COUNT.incrementAndGet();
    private final Path log;
    private final List<String> launcher = new ArrayList<>(List.of(SCRIPT, name));
    private Process process;

    /** Keeps the disk while the machine is off; null if the machine cannot reboot. */
    private Process disk;

    private Machine(Path folder) {
        log = folder.resolve("machine.log");
    }

    static Machine boot(Path folder) throws IOException {
        return new Machine(folder).powerOn();
    }

    /** The same for a machine that can {@link #reboot}. */
    static Machine bootWithDisk(Path folder) throws IOException {
        Machine machine = new Machine(folder);
        Path mount = Files.createDirectory(folder.resolve("disk")).toAbsolutePath();
        machine.disk =
                new ProcessBuilder("unshare", "--mount", "sh", "-ec", DISK, mount.toString())
                        .redirectErrorStream(true)
                        .start();
        assertEquals("mounted", machine.disk.inputReader().readLine());
        machine.launcher.addAll(0, List.of("nsenter", "-m", "-t", "" + machine.disk.pid()));
        machine.launcher.add(mount.resolve("root").toString());
        return machine.powerOn();
    }

    private Machine powerOn() throws IOException {
        process =
                new ProcessBuilder(launcher)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            Await.until(this::said, BOOT, this::isUp);
            return this;
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    /** As after a power failure: only the disk stays, and links to other machines are gone. */
    void reboot() throws IOException {
        assertNotNull(disk, "boot it with a disk");
        powerOff();
        powerOn();
    }

    private String said() {
        try {
            return "a machine with systemd boots: " + Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private boolean isUp() {
        try {
            return first().isPresent() && run("systemctl is-system-running").equals("running\n");
        } catch (AssertionError notYet) {
            return false;
        }
    }

    /** Its process 1, once that is systemd: before, there are commands of the script. */
    private Optional<ProcessHandle> first() {
        return process.children().filter(Machine::isSystemd).findFirst();
    }

    private static boolean isSystemd(ProcessHandle child) {
        return child.info().command().filter(path -> path.endsWith("/systemd")).isPresent();
    }

    @Override
    public String run(String commands) {
        try {
            Process shell = start(commands);
            shell.getOutputStream().close();
            return outputOf(shell, commands);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(commands, e);
        }
    }

    /** A failure also shows a trace of the last attempt and the output of {@code weave check}. */
    @Override
    public void await(String commands) {
        try {
            Shell.super.await("set -x; " + commands);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + run("weave check || :"), e);
        }
    }

    /** Puts a file of this machine there. */
    void copy(Path file, String to) throws IOException, InterruptedException {
        Process shell = start("cat >" + to);
        try (var in = shell.getOutputStream()) {
            Files.copy(file, in);
        }
        outputOf(shell, to);
    }

    /** Gives both machines one end of a veth pair. */
    void connect(Machine other, String link) throws IOException, InterruptedException {
        String command =
                "ip link add %1$s netns %2$d type veth peer name %1$s netns %3$d"
                        .formatted(
                                link,
                                first().orElseThrow().pid(),
                                other.first().orElseThrow().pid());
        outputOf(
                new ProcessBuilder("sh", "-c", command).redirectErrorStream(true).start(), command);
    }

    private static String outputOf(Process shell, String commands)
            throws IOException, InterruptedException {
        try (InputStream out = shell.getInputStream()) {
            String output = new String(out.readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, shell.waitFor(), commands + "\n" + output);
            return output;
        }
    }

    private Process start(String commands) throws IOException {
        List<String> command = new ArrayList<>();
        command.addAll(List.of("nsenter", "-a", "-t", Long.toString(first().orElseThrow().pid())));
        command.addAll(List.of("env", "-i", "HOME=/root", "LC_ALL=C.UTF-8"));
        command.add("PATH=/usr/sbin:/usr/bin:/sbin:/bin");
        command.addAll(List.of("DEBIAN_FRONTEND=noninteractive", "sh", "-ec", commands));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /** Ends every process of it; its disk goes with the last one. */
    @Override
    public void close() {
        try {
            powerOff();
        } finally {
            if (disk != null) {
                disk.destroyForcibly().onExit().join();
            }
        }
    }

    private void powerOff() {
        if (first().isPresent()) {
            checkDaemon();
        }
        first().ifPresentOrElse(ProcessHandle::destroyForcibly, process::destroyForcibly);
        process.onExit().join();
        GROUPS.stream().map(group -> group.resolve(name)).forEach(Machine::removeGroups);
    }

    private void checkDaemon() {
        try {
            DaemonFaults.scan("the journal", run("journalctl -q -o cat -u weaved"));
            run("! systemctl -q is-active weaved || timeout 30 weave status");
        } catch (AssertionError silent) {
            DaemonFaults.report("the daemon under systemd does not respond");
        }
    }

    private static void removeGroups(Path top) {
        if (Files.isDirectory(top)) {
            Await.until("the processes in " + top + " have ended", BOOT, () -> isRemoved(top));
        }
    }

    private static boolean isRemoved(Path top) {
        try (Stream<Path> groups = Files.walk(top).filter(Files::isDirectory)) {
            for (Path group : groups.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(group);
            }
            return true;
        } catch (IOException | UncheckedIOException busy) {
            return false;
        }
    }
}
