package weave.tools.daemon.config;

import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import weave.core.fastdp.FastMtu;
import weave.core.peer.PeerName;
import weave.gossip.mesh.MeshConfig;
import weave.gossip.mesh.PeerSyntax;
import weave.gossip.mesh.TrustedSubnets;
import weave.gossip.mesh.UnderlayRoutes;
import weave.gossip.text.PlainText;
import weave.tools.support.http.HttpAddress;

/**
 * What each flag accepts. A value that is wrong is refused with one line that names the flag, what
 * was given and what is accepted. An empty value counts as none.
 */
public final class Arguments {
    /** {@code IFNAMSIZ} of {@code <linux/if.h>} less the closing zero. */
    private static final int INTERFACE_NAME_LENGTH_MAX = 15;

    private static final int TIME_SCALE_MAX = 10;
    private static final int PORT_MAX = 65_535;
    private static final int NICKNAME_LENGTH_MAX = 255;
    private static final long NAME_MULTICAST_BIT = 1L << 40;
    private static final Pattern INTERFACE_NAME = Pattern.compile("[^/:\\s\\p{Cntrl}]+");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,10}");
    private static final Pattern PEER = Pattern.compile("[A-Za-z0-9._-]+(?::([0-9]{1,5}))?");

    /** A malformed peer is quoted in the error only if it resembles an address or a URL. */
    private static final Pattern ADDRESS_CHARACTERS = Pattern.compile("[\\w.:/\\[\\]-]+");

    private final Environment environment;

    public Arguments(Environment environment) {
        this.environment = environment;
    }

    public String bridge(String given) {
        String name = isEmpty(given) ? NodeConfig.BRIDGE_DEFAULT : given;
        boolean isName =
                name.length() <= INTERFACE_NAME_LENGTH_MAX
                        && INTERFACE_NAME.matcher(name).matches()
                        && !name.equals(".")
                        && !name.equals("..");
        if (!isName) {
            throw wrong(
                    "--interface",
                    name,
                    "an interface name of 1 to 15 characters, without /, : or spaces");
        }
        return name;
    }

    /** The default for {@code auto}. */
    public int mtu(String given) {
        Source source = source("--mtu", given, "WEAVE_MTU");
        if (source == null || source.value().equals("0") || isMtuAutomatic(given)) {
            return FastMtu.DEFAULT;
        }
        return number(source, FastMtu.MIN, FastMtu.MAX);
    }

    public boolean isMtuAutomatic(String given) {
        Source source = source("--mtu", given, "WEAVE_MTU");
        return source != null && source.value().equalsIgnoreCase("auto");
    }

    public InetAddress host(String given) {
        if (isEmpty(given)) {
            return null;
        }
        // Java reads 10.1 as 10.0.0.1; here it is a mistake.
        boolean isMistaken = given.matches("[0-9.]+") && !given.matches("\\d+(\\.\\d+){3}");
        try {
            InetAddress address = isMistaken ? null : InetAddress.getByName(given);
            if (address != null && !UnderlayRoutes.needsScope(address)) {
                return address.isAnyLocalAddress() ? null : address;
            }
        } catch (UnknownHostException _) {
            // Refused like any other.
        }
        throw wrong("--host", given, "an address of this host, like 10.0.0.5 or fd00::5");
    }

    public int timeScale(String given) {
        return number("--time-scale", given, 1, TIME_SCALE_MAX, 1);
    }

    public int port(String given) {
        Source source = source("--port", given, "WEAVE_PORT");
        return source == null ? MeshConfig.PORT_DEFAULT : number(source, 1, PORT_MAX);
    }

    public PeerName name(String given) {
        if (isEmpty(given)) {
            return null;
        }
        String accepted = "six hex pairs like 7a:2f:9e:01:02:03, the first one even, not all zero";
        try {
            PeerName name = PlainText.peerName(given);
            if (name.equals(PeerName.NONE) || (name.value() & NAME_MULTICAST_BIT) != 0) {
                throw wrong("--name", given, accepted);
            }
            return name;
        } catch (IllegalArgumentException e) {
            throw wrong("--name", given, accepted);
        }
    }

    public String nickname(String given) {
        String nickname = isEmpty(given) ? environment.hostName() : given;
        boolean printable = nickname.chars().noneMatch(Character::isISOControl);
        if (nickname.length() > NICKNAME_LENGTH_MAX || !printable) {
            throw wrong(
                    "--nickname", printable ? nickname : "?", "at most 255 printable characters");
        }
        return nickname;
    }

    public byte[] password(String given) {
        String password = isEmpty(given) ? environment.exact("WEAVE_PASSWORD") : given;
        return password == null ? null : password.getBytes(StandardCharsets.UTF_8);
    }

    /** Whether the flag or the variable is present, yet neither supplies a password. */
    public boolean isPasswordEmpty(String given) {
        boolean isPresent = given != null || environment.variables().containsKey("WEAVE_PASSWORD");
        return isPresent && password(given) == null;
    }

    public CipherChoice frameCipher(String given) {
        return switch (word(given, "auto")) {
            case "auto" -> CipherChoice.AUTO;
            case "aes-256-gcm" -> CipherChoice.AES_GCM;
            case "secretbox" -> CipherChoice.SECRET_BOX;
            default -> throw wrong("--frame-cipher", given, "auto, aes-256-gcm or secretbox");
        };
    }

    public Optional<Path> keyLog(String given) {
        Source source = source("--key-log", given, "WEAVE_KEY_LOG");
        if (source == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(Path.of(source.value()).toAbsolutePath());
        } catch (InvalidPathException e) {
            throw wrong(source.name(), source.value(), "the path of a file");
        }
    }

    public TrustedSubnets trustedSubnets(List<String> given) {
        List<String> subnets = split(given);
        try {
            return TrustedSubnets.parse(subnets);
        } catch (IllegalArgumentException e) {
            throw wrong(
                    "--trusted-subnets",
                    String.join(",", subnets),
                    "CIDRs like 10.0.0.0/8,fd00::/8");
        }
    }

    public int connectionLimit(String given) {
        Source source = source("--conn-limit", given, "CONN_LIMIT");
        return source == null
                ? MeshConfig.CONNECTION_LIMIT_DEFAULT
                : number(source, 0, Integer.MAX_VALUE);
    }

    public int minProtocolVersion(String given) {
        int oldest = MeshConfig.PROTOCOL_MIN;
        return number("--min-protocol-version", given, oldest, MeshConfig.PROTOCOL_MAX, oldest);
    }

    /** Here an empty value means something: off. */
    public HttpAddress address(String flag, String given, String byDefault) {
        try {
            return HttpAddress.parse(given == null ? byDefault : given);
        } catch (IllegalArgumentException e) {
            throw new UsageException(flag + ": " + e.getMessage());
        }
    }

    public PageAccess page(String given) {
        return switch (word(given, "loopback")) {
            case "loopback" -> PageAccess.LOOPBACK;
            case "everywhere" -> PageAccess.EVERYWHERE;
            case "off" -> PageAccess.OFF;
            default -> throw wrong("--page", given, "loopback, everywhere or off");
        };
    }

    /** Here, too: no Docker is asked. */
    public HttpAddress docker(String given) {
        try {
            return HttpAddress.parseEndpoint(given == null ? NodeConfig.DOCKER_DEFAULT : given);
        } catch (IllegalArgumentException e) {
            throw wrong("--docker-api", given, "unix:///path/to/socket or tcp://host:port");
        }
    }

    public String dockerBridge(String given) {
        Source source = source("--docker-bridge", given, "DOCKER_BRIDGE");
        return source == null ? NodeConfig.DOCKER_BRIDGE_DEFAULT : source.value();
    }

    public String databasePrefix(String given) {
        String prefix = isEmpty(given) ? NodeConfig.DATABASE_PREFIX_DEFAULT : given;
        if (prefix.indexOf('\0') >= 0 || prefix.indexOf('\n') >= 0) {
            throw wrong("--db-prefix", "?", "a path such as /var/lib/weave/weave");
        }
        return prefix;
    }

    public Level logLevel(String given) {
        return switch (word(given, "info")) {
            case "debug", "trace" -> Level.DEBUG;
            case "info", "information", "notice" -> Level.INFO;
            case "warning", "warn" -> Level.WARNING;
            case "error", "err", "critical", "fatal", "panic" -> Level.ERROR;
            default -> throw wrong("--log-level", given, "debug, info, warning or error");
        };
    }

    public List<String> peers(List<String> given, List<String> positional) {
        if (positional.stream().anyMatch(String::isBlank)) {
            throw wrong("<peer>", "", "host[:port]");
        }
        List<String> peers = new ArrayList<>(split(given));
        peers.addAll(split(positional));
        for (String peer : peers) {
            if (peer.startsWith("@")) {
                throw new UsageException(
                        peer + ": the flags file does not exist or is not readable", peer);
            }
            var matcher = PEER.matcher(peer);
            boolean isPeer =
                    matcher.matches()
                            ? matcher.group(1) == null || isPort(matcher.group(1))
                            : PeerSyntax.unresolved(peer, 0).isPresent();
            if (!isPeer) {
                if (!ADDRESS_CHARACTERS.matcher(peer).matches()) {
                    throw new UsageException(
                            "--peers: a peer contains characters that are invalid in a hostname"
                                + " (not shown, as it may be a password): want host[:port], several"
                                + " separated by commas",
                            peer);
                }
                throw wrong("--peers", peer, "host[:port], several separated by commas");
            }
            if (!matcher.matches() && !PeerSyntax.isValid(peer)) {
                throw wrong("--peers", peer, "an address that is not link-local");
            }
        }
        return List.copyOf(peers);
    }

    private static boolean isPort(String digits) {
        int port = Integer.parseInt(digits);
        return port > 0 && port <= PORT_MAX;
    }

    /** The parts of lists, each separated by commas. */
    public static List<String> split(List<String> given) {
        List<String> parts = new ArrayList<>();
        for (String list : given) {
            for (String part : list.split(",")) {
                String value = PlainText.value(part);
                if (!value.isEmpty()) {
                    parts.add(value);
                }
            }
        }
        return parts;
    }

    /** The flag if it was given, else the variable. */
    private Source source(String flag, String given, String variable) {
        if (!isEmpty(given)) {
            return new Source(flag, given);
        }
        String value = environment.variable(variable);
        return value == null ? null : new Source(variable, value);
    }

    /** A number within limits that a flag was given. */
    public static int number(String flag, String given, int min, int max) {
        return number(new Source(flag, given), min, max);
    }

    /** The same, or {@code byDefault} if the flag was not given. */
    public static int number(String flag, String given, int min, int max, int byDefault) {
        return isEmpty(given) ? byDefault : number(flag, given, min, max);
    }

    /** The same without a default; {@code accepted} describes the valid values in the error. */
    public static int number(String flag, String given, int min, int max, String accepted) {
        if (NUMBER.matcher(given).matches()) {
            long number = Long.parseLong(given);
            if (number >= min && number <= max) {
                return (int) number;
            }
        }
        throw wrong(flag, given, accepted);
    }

    private static int number(Source source, int min, int max) {
        String accepted =
                max == Integer.MAX_VALUE
                        ? "a number, " + min + " or more"
                        : "a number from " + min + " to " + max;
        return number(source.name(), source.value(), min, max, accepted);
    }

    /** The path that a flag was given, if any. */
    public static Optional<Path> path(String flag, String given, String accepted) {
        if (isEmpty(given)) {
            return Optional.empty();
        }
        if (given.indexOf('\0') >= 0) {
            throw wrong(flag, given, accepted);
        }
        return Optional.of(Path.of(given));
    }

    /** The interval of a periodic task, from a second to an hour. */
    public static Duration interval(String flag, String given, Duration byDefault) {
        if (isEmpty(given)) {
            return byDefault;
        }
        return Durations.parse(given)
                .filter(time -> time.compareTo(Duration.ofSeconds(1)) >= 0)
                .filter(time -> time.compareTo(Duration.ofHours(1)) <= 0)
                .orElseThrow(() -> wrong(flag, given, "a duration from 1s to 1h"));
    }

    /** One of several words, in any case. */
    public static String word(String given, String byDefault) {
        return isEmpty(given) ? byDefault : given.toLowerCase(Locale.ROOT);
    }

    public static boolean isEmpty(String given) {
        return given == null || given.isBlank();
    }

    public static UsageException wrong(String name, String value, String accepted) {
        String shown = value.replaceAll("\\p{Cntrl}", "?");
        return new UsageException(name + ": \"" + shown + "\": want " + accepted, value);
    }

    private record Source(String name, String value) {}
}
