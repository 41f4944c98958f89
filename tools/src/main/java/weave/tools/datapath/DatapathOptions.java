package weave.tools.datapath;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import weave.core.bulk.EncryptedDatapath;
import weave.core.conductor.EspTunnels;
import weave.kernel.endpoint.PolicyEnforcer;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Durations;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;
import weave.tools.datapath.DatapathSettings.Choice;
import weave.tools.datapath.uplink.UplinkMode;
import weave.tools.datapath.uplink.UplinkSettings;
import weave.tools.host.OdpNames;
import weave.xdp.port.XdpUplinkConfig;

/** The flags about the fast datapath, as they were given; {@code null} if not. */
public final class DatapathOptions implements FlagGroup<DatapathSettings> {
    private static final int NAME_LENGTH_MAX = 15;
    private static final Duration ESP_REKEY_DEFAULT = Duration.ofHours(1);
    private static final Duration ESP_REKEY_MAX = Duration.ofHours(24);
    private static final int TABLE_SIZE_MIN = 1 << 10;
    private static final int TABLE_SIZE_MAX = 1 << 23;
    private static final int XDP_MEGABYTES_MIN = 32;
    private static final int XDP_MEGABYTES_MAX = 16_384;
    private static final long THRESHOLD_MIN = 1_000_000;
    private static final Pattern THRESHOLD =
            Pattern.compile("(?i)auto:([0-9]{1,6}(?:\\.[0-9]{1,3})?)([MG])(?:bit(?:/s)?)?");
    private static final Pattern NAME = Pattern.compile("[^/:\\s]+");
    private static final Map<String, Choice> CHOICES =
            Map.of(
                    "auto", Choice.AUTO,
                    "vxlan", Choice.VXLAN,
                    "odp", Choice.ODP,
                    "xdp", Choice.XDP,
                    "sleeve", Choice.SLEEVE);

    @Option(
            names = "--datapath",
            paramLabel = "<which>",
            description =
                    "auto, vxlan (kernel), odp (Open vSwitch), xdp (AF_XDP), sleeve (user space),"
                            + " or an Open vSwitch datapath's name. [auto]")
    String datapath;

    @Option(
            names = "--uplink",
            paramLabel = "<interface>",
            description =
                    "NIC for AF_XDP. With --datapath=vxlan, AF_XDP carries only sleeve"
                            + " traffic. With --datapath=auto, AF_XDP is used only if the NIC"
                            + " supports zero copy. [with --datapath=xdp, the default route's NIC]")
    String uplink;

    @Option(
            names = "--xdp-mode",
            paramLabel = "zero-copy|copy|generic",
            description = "Force an AF_XDP mode, even if it loses traffic. [the best that works]")
    String xdpMode;

    @Option(
            names = "--xdp-chunk-size",
            paramLabel = "2048|4096",
            description =
                    "AF_XDP buffer size; with 2048, igb truncates frames. [safe for every driver]")
    String xdpChunkSize;

    @Option(
            names = "--xdp-memory",
            paramLabel = "<MB>",
            description =
                    "Budget for AF_XDP's packet memory; UDP sockets serve further NIC queues."
                            + " [256]")
    String xdpMemory;

    @Option(
            names = "--xdp-force",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Detach another XDP program from the uplink.")
    boolean xdpForce;

    @Option(
            names = "--no-fastdp",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Same as --datapath=sleeve. Together with --datapath=xdp, keep"
                            + " AF_XDP but send only sleeve, and no VXLAN.")
    Boolean noFastdp;

    @Option(
            names = "--no-bridged-fastdp",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Attach containers to Open vSwitch's datapath, without a bridge.")
    Boolean noBridgedFastdp;

    @Option(
            names = "--no-bypass",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Send all frames across the bridge, and VXLAN through netfilter.")
    boolean noBypass;

    @Option(
            names = "--direct-routing",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Omit encapsulation to unencrypted peers on this subnet that also have this"
                            + " flag.")
    boolean directRouting;

    @Option(
            names = "--encrypted-datapath",
            paramLabel = "auto[:<rate>]|esp|sleeve",
            description =
                    "Where traffic is encrypted: esp in the kernel, sleeve in weaved."
                            + " auto uses ESP, and moves the heaviest flows to sleeve once the ESP"
                            + " traffic to a neighbour reaches <rate> bits per second, such as"
                            + " 500M. Plain auto uses 2G to 4G, depending on the MTU. [esp]")
    String encryptedDatapath;

    @Option(
            names = "--esp-rekey",
            paramLabel = "<time>",
            description = "Rekey interval of inbound IPsec ESP, 10s to 24h. [1h]")
    String espRekey;

    @Option(
            names = "--connection-table-size",
            paramLabel = "<entries>",
            description =
                    "Size of the connection table, a power of two from 1024 to 8388608. [262144]")
    String connectionTableSize;

    @Override
    public DatapathSettings settings(NodeConfig node, Environment environment) {
        Choice choice = choice(datapath);
        boolean isFastdpOff = isOn(noFastdp, "WEAVE_NO_FASTDP", environment);
        if (isFastdpOff) {
            if (choice == Choice.VXLAN || choice == Choice.ODP) {
                throw new UsageException("--no-fastdp contradicts --datapath=" + datapath);
            }
            choice = choice == Choice.XDP ? choice : Choice.SLEEVE;
        }
        boolean isBridged =
                choice == Choice.SLEEVE
                        || !isOn(noBridgedFastdp, "WEAVE_NO_BRIDGED_FASTDP", environment);
        Optional<UplinkSettings> xdp = uplink(choice);
        if (!isBridged && choice != Choice.ODP) {
            checkUnbridged(choice, xdp.isPresent());
        }
        if (directRouting) {
            checkDirectRouting(choice, isBridged);
        }
        return new DatapathSettings(
                choice,
                odpName(datapath, node.bridge()),
                isBridged,
                !noBypass,
                directRouting,
                !isFastdpOff,
                encrypted(encryptedDatapath),
                espRekey(espRekey),
                tableSize(connectionTableSize),
                xdp);
    }

    private void checkDirectRouting(Choice choice, boolean isBridged) {
        if (choice != Choice.AUTO && choice != Choice.VXLAN) {
            throw new UsageException(
                    "--direct-routing" + against(choice) + ": requires --datapath=vxlan");
        }
        if (noBypass || !isBridged) {
            throw new UsageException(
                    "--direct-routing contradicts "
                            + (noBypass ? "--no-bypass" : "--no-bridged-fastdp"));
        }
    }

    private void checkUnbridged(Choice choice, boolean hasUplink) {
        if (choice != Choice.AUTO) {
            throw new UsageException("--no-bridged-fastdp contradicts --datapath=" + datapath);
        }
        if (hasUplink) {
            throw new UsageException("--no-bridged-fastdp contradicts --uplink");
        }
    }

    /** By itself, no card is touched: programs reset some. */
    private Optional<UplinkSettings> uplink(Choice choice) {
        boolean isNamed = !Arguments.isEmpty(uplink);
        boolean hasChunkSize = !Arguments.isEmpty(xdpChunkSize);
        boolean isAuto = choice == Choice.AUTO;
        if (choice != Choice.XDP && !(isNamed && (isAuto || choice == Choice.VXLAN))) {
            Optional<String> flag = firstUplinkFlag();
            if (flag.isPresent()) {
                throw new UsageException(
                        flag.get()
                                + (choice == Choice.VXLAN
                                        ? " with --datapath=vxlan requires --uplink"
                                        : against(choice) + ": requires --datapath=xdp"));
            }
            return Optional.empty();
        }
        Optional<UplinkMode> mode = mode(xdpMode);
        if (isAuto && mode.isPresent() && mode.get() != UplinkMode.ZERO_COPY) {
            throw new UsageException(
                    "--xdp-mode="
                            + xdpMode
                            + ": --datapath=auto uses AF_XDP only in zero-copy mode; add"
                            + " --datapath=xdp");
        }
        return Optional.of(
                new UplinkSettings(
                        isNamed ? Optional.of(device(uplink)) : Optional.empty(),
                        isAuto ? Optional.of(UplinkMode.ZERO_COPY) : mode,
                        mode.isPresent(),
                        hasChunkSize ? chunkSize(xdpChunkSize) : 0,
                        megabytes(xdpMemory),
                        xdpForce));
    }

    private Optional<String> firstUplinkFlag() {
        Map<String, Boolean> isGiven = new LinkedHashMap<>();
        isGiven.put("--uplink", !Arguments.isEmpty(uplink));
        isGiven.put("--xdp-force", xdpForce);
        isGiven.put("--xdp-chunk-size", !Arguments.isEmpty(xdpChunkSize));
        isGiven.put("--xdp-mode", !Arguments.isEmpty(xdpMode));
        isGiven.put("--xdp-memory", !Arguments.isEmpty(xdpMemory));
        return isGiven.keySet().stream().filter(isGiven::get).findFirst();
    }

    private static int megabytes(String given) {
        if (Arguments.isEmpty(given)) {
            return XdpUplinkConfig.MEGABYTES_DEFAULT;
        }
        String accepted = "megabytes from 32 to 16384, like 512";
        return Arguments.number(
                "--xdp-memory", given, XDP_MEGABYTES_MIN, XDP_MEGABYTES_MAX, accepted);
    }

    private static int chunkSize(String given) {
        return switch (given) {
            case "2048", "4096" -> Integer.parseInt(given);
            default -> throw Arguments.wrong("--xdp-chunk-size", given, "2048 or 4096");
        };
    }

    private String against(Choice choice) {
        if (choice == Choice.AUTO) {
            return "";
        }
        return choice(datapath) == Choice.AUTO
                ? " contradicts --no-fastdp"
                : " contradicts --datapath=" + datapath;
    }

    private static String device(String given) {
        if (given.length() > NAME_LENGTH_MAX || !NAME.matcher(given).matches()) {
            throw Arguments.wrong("--uplink", given, "the name of an interface, like eth0");
        }
        return given;
    }

    private static Optional<UplinkMode> mode(String given) {
        if (Arguments.isEmpty(given)) {
            return Optional.empty();
        }
        for (UplinkMode mode : UplinkMode.values()) {
            if (mode.word().equalsIgnoreCase(given)) {
                return Optional.of(mode);
            }
        }
        throw Arguments.wrong("--xdp-mode", given, "zero-copy, copy or generic");
    }

    /** In the environment, anything but nothing means yes. */
    private static boolean isOn(Boolean given, String variable, Environment environment) {
        return given == null ? environment.variable(variable) != null : given;
    }

    private static EncryptedDatapath encrypted(String given) {
        return switch (Arguments.word(given, "esp")) {
            case "esp" -> EncryptedDatapath.ESP;
            case "sleeve" -> new EncryptedDatapath(EncryptedDatapath.Mode.SLEEVE, 0);
            case "auto" -> new EncryptedDatapath(EncryptedDatapath.Mode.AUTO, 0);
            default -> new EncryptedDatapath(EncryptedDatapath.Mode.AUTO, threshold(given));
        };
    }

    private static long threshold(String given) {
        Matcher rate = THRESHOLD.matcher(given);
        long bits = 0;
        if (rate.matches()) {
            double unit = rate.group(2).equalsIgnoreCase("G") ? 1e9 : 1e6;
            bits = Math.round(Double.parseDouble(rate.group(1)) * unit);
        }
        if (bits < THRESHOLD_MIN) {
            throw Arguments.wrong(
                    "--encrypted-datapath",
                    given,
                    "auto, esp, sleeve, or auto with a rate of at least 1M, like auto:500M or"
                            + " auto:1.5G");
        }
        return bits;
    }

    private static Duration espRekey(String given) {
        if (Arguments.isEmpty(given)) {
            return ESP_REKEY_DEFAULT;
        }
        return Durations.parse(given)
                .filter(time ->
                        time.compareTo(EspTunnels.RENEWAL_MIN) >= 0
                                && time.compareTo(ESP_REKEY_MAX) <= 0)
                .orElseThrow(() ->
                        Arguments.wrong("--esp-rekey", given, "a time like 30m, from 10s to 24h"));
    }

    private static int tableSize(String given) {
        if (Arguments.isEmpty(given)) {
            return PolicyEnforcer.TABLE_SIZE;
        }
        int size = given.matches("[0-9]{1,9}") ? Integer.parseInt(given) : 0;
        if (size < TABLE_SIZE_MIN || size > TABLE_SIZE_MAX || Integer.bitCount(size) != 1) {
            throw Arguments.wrong(
                    "--connection-table-size",
                    given,
                    "a power of two from 1024 to 8388608, like 1048576");
        }
        return size;
    }

    private static Choice choice(String given) {
        return given == null
                ? Choice.AUTO
                : CHOICES.getOrDefault(given.toLowerCase(Locale.ROOT), Choice.AUTO);
    }

    /** What is none of the choices is the name of a device, as Weave Net has it. */
    private static String odpName(String given, String bridge) {
        if (given == null
                || given.isEmpty()
                || CHOICES.containsKey(given.toLowerCase(Locale.ROOT))) {
            return OdpNames.of(bridge).datapath();
        }
        if (given.length() > NAME_LENGTH_MAX || !NAME.matcher(given).matches()) {
            throw new UsageException(
                    "--datapath: want auto, vxlan, odp, xdp, sleeve or the name of a device, got "
                            + given);
        }
        return given;
    }
}
