package weave.tools.tune;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.tools.support.FileTrouble;
import weave.tools.support.ShellWord;

/**
 * A runtime value of the host that can be read and written.
 *
 * @param device the NIC; empty for a value of the whole host
 * @param key a parameter of ethtool, the name of an interrupt or sysctl, or a path
 */
public record Setting(Kind kind, String device, String key) {
    /** In the order in which they are written: one may reset those that follow it. */
    public enum Kind {
        CHANNELS,
        RING,
        FEATURE,
        RSS,
        IRQ,
        SYSCTL,
        FILE
    }

    public Setting {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(device, "device");
        Objects.requireNonNull(key, "key");
        if (kind == Kind.FILE && (!key.startsWith("/sys/") || key.contains("/../"))) {
            throw new IllegalArgumentException("not a file of sysfs: " + key);
        }
    }

    static Setting sysctl(String name) {
        return new Setting(Kind.SYSCTL, "", name);
    }

    static Setting file(String device, String path) {
        return new Setting(Kind.FILE, device, path);
    }

    /** The value as {@link #write} takes it; empty if the host does not have this setting. */
    Optional<String> read(HostAccess host) {
        String value =
                switch (kind) {
                    case CHANNELS -> size(host.query("ethtool", "-l", device), row());
                    case RING -> size(host.query("ethtool", "-g", device), row());
                    case FEATURE -> feature(host);
                    case RSS -> {
                        String output = host.query("ethtool", "-n", device, "rx-flow-hash", key);
                        yield EthtoolOutput.hashFields(output).orElse("");
                    }
                    case IRQ, SYSCTL, FILE ->
                            path(host).map(host::read).orElse("").replaceAll("\\s+", " ");
                };
        return Optional.of(value).filter(text -> !text.isEmpty());
    }

    /** The row of {@code ethtool -l} or {@code -g} for the key. */
    private String row() {
        return key.equals("combined") ? "Combined" : key.toUpperCase(Locale.ROOT);
    }

    private static String size(String output, String row) {
        int size = EthtoolOutput.size(output, row).current();
        return size == 0 ? "" : Integer.toString(size);
    }

    /** The requested state, which differs from the actual one while a prerequisite is off. */
    private String feature(HostAccess host) {
        String state =
                EthtoolOutput.features(host.query("ethtool", "-k", device)).getOrDefault(key, "");
        return state.replaceFirst(".*\\[requested (\\w+)]", "$1").replace(" [fixed]", "");
    }

    private Optional<String> path(HostAccess host) {
        return switch (kind) {
            case IRQ ->
                    Interrupt.of(host, device).stream()
                            .filter(irq -> irq.name().equals(key))
                            .map(Interrupt::affinityFile)
                            .findFirst();
            case SYSCTL -> Optional.of("/proc/sys/" + key.replace('.', '/'));
            case FILE -> Optional.of(key);
            default -> Optional.empty();
        };
    }

    private List<String> ethtool(String value) {
        return switch (kind) {
            case CHANNELS -> List.of("ethtool", "-L", device, key, value);
            case RING -> List.of("ethtool", "-G", device, key, value);
            case FEATURE -> List.of("ethtool", "-K", device, key, value);
            case RSS -> List.of("ethtool", "-N", device, "rx-flow-hash", key, value);
            default -> List.of();
        };
    }

    void write(HostAccess host, String value) throws IOException {
        if (!ethtool(value).isEmpty()) {
            try {
                host.programs().run(ethtool(value));
            } catch (IOException e) {
                // ethtool reports a failure if the request is recorded, but has no effect yet.
                if (kind != Kind.FEATURE || !feature(host).equals(value)) {
                    throw e;
                }
            }
            return;
        }
        try {
            host.write(path(host).orElseThrow(() -> new IOException("no such interrupt")), value);
        } catch (FileSystemException e) {
            throw new IOException(FileTrouble.reason(e), e);
        }
    }

    /** The shell command that does the same as {@link #write}. */
    String command(HostAccess host, String value) {
        if (kind == Kind.SYSCTL) {
            return "sysctl -w " + key + "=" + ShellWord.of(value);
        }
        return ethtool(value).isEmpty()
                ? "echo " + ShellWord.of(value) + " > " + ShellWord.of(path(host).orElse(key))
                : ethtool(value).stream().map(ShellWord::of).collect(Collectors.joining(" "));
    }

    /** Such as "eth0 tx-tcp-segmentation". */
    String text() {
        return switch (kind) {
            case CHANNELS -> device + " " + key + " channels";
            case RING -> device + " " + key + " ring";
            case RSS -> device + " " + key + " hash";
            case FEATURE, IRQ -> device + " " + key;
            case SYSCTL, FILE -> key;
        };
    }

    /** Whether it names the CPUs of an interrupt or queue, which a driver's restart may reset. */
    boolean isAffinity() {
        return kind == Kind.IRQ || isMask();
    }

    private boolean isMask() {
        return kind == Kind.FILE && key.endsWith("ps_cpus");
    }

    /** The kernel pads a mask to the number of CPUs. */
    boolean isSame(String value, String other) {
        String padding = "^[0,]+";
        return isMask()
                ? value.replaceFirst(padding, "").equals(other.replaceFirst(padding, ""))
                : value.equals(other);
    }

    /** Whether it is a size, which is only ever advised to grow. */
    boolean isCapacity() {
        return kind == Kind.RING || kind == Kind.SYSCTL || key.endsWith("/nr_hugepages");
    }

    /**
     * The same setting after its interface was renamed. Drivers build the names of interrupts from
     * the interface's, as it was when they last started.
     */
    Setting movedTo(HostAccess host, String name, List<String> formerNames) {
        if (kind == Kind.FILE) {
            return file(name, key.replace(Nic.folder(device), Nic.folder(name)));
        }
        if (kind != Kind.IRQ || formerNames.isEmpty()) {
            return new Setting(kind, name, key);
        }
        List<String> names = Stream.concat(Stream.of(name), formerNames.stream()).toList();
        List<String> existing = Interrupt.of(host, name).stream().map(Interrupt::name).toList();
        String present =
                names.stream()
                        .flatMap(from -> names.stream().map(to -> key.replace(from, to)))
                        .filter(existing::contains)
                        .findFirst()
                        .orElse(key);
        return new Setting(kind, name, present);
    }

    /** Whether drivers restart the NIC for it. Some do for offloads, such as e1000e and bnxt. */
    boolean mayResetLink(HostAccess host) {
        return kind.compareTo(Kind.FEATURE) <= 0 && host.exists(Nic.folder(device) + "device");
    }
}
