package weave.tools.cli.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.linux.call.CallState;
import weave.linux.call.Clocks;
import weave.tools.host.firewall.MissingModuleException;

/** What the kernel and its settings offer. */
final class KernelChecks {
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
        return List.of(
                privileges(),
                release(UdpOffloads.probe()),
                tun(),
                bridgeFilter(),
                processor(),
                clock());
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

    CheckLine release(UdpOffloads offloads) {
        String release = text("proc/sys/kernel/osrelease");
        if (!offloads.hasGro()) {
            return CheckLine.warn(
                    "kernel", release + " has no UDP GRO", "5.0 and later are faster");
        }
        return offloads.hasTapSegmentation().orElse(true)
                ? CheckLine.ok("kernel", release)
                : CheckLine.ok(
                        "kernel", release + "; UDP between containers is faster from 6.2 on");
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
        String setting = text("proc/sys/net/bridge/bridge-nf-call-iptables");
        if (setting.isEmpty() && isKubernetesNode()) {
            return CheckLine.warn(
                    "bridge filter",
                    "br_netfilter is not loaded, so pods may not reach services on their own node",
                    "modprobe br_netfilter; if it is not found, " + MissingModuleException.REMEDY);
        }
        if (!setting.equals("1")) {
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
        boolean isOptional = !rules.contains("KUBE-") && !isKubernetesNode();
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

    /** Also in the DaemonSet's pod, which does not see the kubelet's folder. */
    private boolean isKubernetesNode() {
        return Stream.of("var/lib/kubelet", "var/run/secrets/kubernetes.io")
                .anyMatch(folder -> Files.exists(root.resolve(folder)));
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
