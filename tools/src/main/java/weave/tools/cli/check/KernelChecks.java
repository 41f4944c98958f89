package weave.tools.cli.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.linux.call.CallState;
import weave.linux.call.Clocks;

/** What the kernel and its settings offer. */
final class KernelChecks {
    private static final Pattern RELEASE = Pattern.compile("([0-9]+)\\.([0-9]+).*");
    private static final int MINOR_BASE = 1000;

    /** UDP_GRO came with 5.0, UDP super-frames of a TAP with 6.2. */
    private static final int UDP_GRO_SINCE = 5 * MINOR_BASE;

    private static final int TAP_USO_SINCE = 6 * MINOR_BASE + 2;

    /** Bit of {@code <linux/capability.h>}. */
    private static final int CAP_NET_ADMIN = 12;

    private static final int HEX = 16;

    private final Path root;
    private final String bridge;
    private final Supplier<String> forwardRules;

    /**
     * @param root of the file system; another in tests
     * @param bridge of the daemon
     * @param forwardRules as {@code iptables -S FORWARD} shows them, nothing if there is no such
     *     program; asked only if they matter
     */
    KernelChecks(Path root, String bridge, Supplier<String> forwardRules) {
        this.root = root;
        this.bridge = bridge;
        this.forwardRules = forwardRules;
    }

    List<CheckLine> all() {
        return List.of(privileges(), release(), tun(), bridgeFilter(), processor(), clock());
    }

    CheckLine privileges() {
        String capabilities =
                lines("proc/self/status")
                        .filter(line -> line.startsWith("CapEff:"))
                        .map(line -> line.substring("CapEff:".length()).strip())
                        .findFirst()
                        .orElse("0");
        boolean isAdmin = (Long.parseUnsignedLong(capabilities, HEX) >> CAP_NET_ADMIN & 1) == 1;
        return isAdmin
                ? CheckLine.ok("privileges", "CAP_NET_ADMIN")
                : CheckLine.fail("privileges", "no CAP_NET_ADMIN", "run weaved and weave as root");
    }

    CheckLine release() {
        String release = text("proc/sys/kernel/osrelease");
        Matcher matcher = RELEASE.matcher(release);
        if (!matcher.matches()) {
            return CheckLine.warn("kernel", "release " + release, "unknown version format");
        }
        int version =
                Integer.parseInt(matcher.group(1)) * MINOR_BASE
                        + Integer.parseInt(matcher.group(2));
        if (version < UDP_GRO_SINCE) {
            return CheckLine.warn(
                    "kernel", release + " has no UDP GRO", "5.0 and later are faster");
        }
        if (version < TAP_USO_SINCE) {
            return CheckLine.ok(
                    "kernel", release + "; UDP between containers is faster from 6.2 on");
        }
        return CheckLine.ok("kernel", release);
    }

    CheckLine tun() {
        Path device = root.resolve("dev/net/tun");
        if (!Files.exists(device)) {
            return CheckLine.fail("TAP", device + " is missing", "modprobe tun");
        }
        return Files.isWritable(device)
                ? CheckLine.ok("TAP", device.toString())
                : CheckLine.warn(
                        "TAP",
                        device + " cannot be opened",
                        "run weaved as root; in a service or container, also allow the device");
    }

    /** With it on, every frame on a bridge goes through iptables, whose FORWARD may drop it. */
    CheckLine bridgeFilter() {
        if (!text("proc/sys/net/bridge/bridge-nf-call-iptables").equals("1")) {
            return CheckLine.ok("bridge filter", "off");
        }
        String rules = forwardRules.get().strip();
        if (rules.isEmpty() || rules.equals("-P FORWARD ACCEPT")) {
            return CheckLine.ok("bridge filter", "on; there are no rules in FORWARD");
        }
        // What weaved puts there itself.
        String accepted = "-A FORWARD -i " + bridge + " -o " + bridge + " -j ACCEPT";
        // Answers of Kubernetes' services need it on. Where kube-proxy uses nftables, only the
        // kubelet's folder tells of them.
        boolean isOptional =
                !rules.contains("KUBE-") && Files.notExists(root.resolve("var/lib/kubelet"));
        return rules.lines().anyMatch(line -> line.strip().equals(accepted))
                ? CheckLine.ok("bridge filter", "on; FORWARD accepts frames between containers")
                : CheckLine.warn(
                        "bridge filter",
                        "frames between containers traverse iptables",
                        "accept them in FORWARD"
                                + (isOptional
                                        ? ", or sysctl net.bridge.bridge-nf-call-iptables=0"
                                        : ""));
    }

    CheckLine processor() {
        boolean hasAes =
                lines("proc/cpuinfo")
                        .filter(line -> line.startsWith("flags") || line.startsWith("Features"))
                        .anyMatch(line -> line.matches(".*\\saes(\\s.*)?"));
        return hasAes
                ? CheckLine.ok("processor", "has AES instructions")
                : CheckLine.warn(
                        "processor",
                        "has no AES instructions",
                        "encryption will be slow; weaved --frame-cipher=secretbox may be faster");
    }

    CheckLine clock() {
        return Clocks.state(new CallState()) == Clocks.TIME_ERROR
                ? CheckLine.warn(
                        "clock",
                        "is not synchronised",
                        "install chrony or systemd-timesyncd, so that logs and the ages of names"
                                + " agree between hosts")
                : CheckLine.ok("clock", "synchronised");
    }

    private String text(String file) {
        return lines(file).findFirst().orElse("").strip();
    }

    private Stream<String> lines(String file) {
        try {
            return Files.readAllLines(root.resolve(file)).stream();
        } catch (IOException _) {
            return Stream.empty();
        }
    }
}
