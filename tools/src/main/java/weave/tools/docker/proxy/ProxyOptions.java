package weave.tools.docker.proxy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;
import weave.tools.support.http.HttpAddress;

/** The flags about the proxy in front of Docker, as they were given. */
public final class ProxyOptions implements FlagGroup<Optional<ProxySettings>> {
    private static final String UNIX = "unix://";
    private static final String TCP = "tcp://";
    private static final String HOST_DEFAULT = "127.0.0.1";
    private static final int PORT_DEFAULT = 12_375;

    @Option(
            names = "--proxy",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Enable the proxy, which attaches containers before their entrypoint runs.")
    boolean isOn;

    @Option(
            names = "-H",
            paramLabel = "<address>",
            description =
                    "Listen address, as for --docker-api; repeatable. The default port is 12375."
                            + " [unix:///var/run/weave/weave.sock, or TCP if DOCKER_HOST names"
                            + " this host]")
    List<String> addresses = new ArrayList<>();

    @Option(
            names = "--no-default-ipalloc",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Attach only containers that have WEAVE_CIDR.")
    boolean noDefaultAddress;

    @Option(
            names = "--no-rewrite-hosts",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Keep Docker's address in /etc/hosts.")
    boolean noRewriteHosts;

    @Option(
            names = "--no-multicast-route",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Do not route multicast over the overlay.")
    boolean noMulticastRoute;

    @Option(
            names = "--rewrite-inspect",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Show the overlay's addresses in docker inspect.")
    boolean rewriteInspect;

    @Option(
            names = "--without-dns",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Do not set containers' DNS server.")
    boolean withoutDns;

    @Option(
            names = "--hostname-from-label",
            paramLabel = "<label>",
            description = "Derive missing hostnames from this label, not the container's name.")
    String hostnameLabel;

    @Option(
            names = "--hostname-match",
            paramLabel = "<pattern>",
            description = "Go regular expression to replace in derived hostnames. [(.*)]")
    String hostnameMatch;

    @Option(
            names = "--hostname-replacement",
            paramLabel = "<text>",
            description = "Replacement for each match; $1, $name or $${name} inserts a group. [$1]")
    String hostnameReplacement;

    @Option(
            names = "--tls",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Require TLS from TCP clients, without verifying them.")
    boolean tls;

    @Option(
            names = "--tlsverify",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Require TLS and a client certificate.")
    boolean tlsVerify;

    @Option(
            names = "--tlscacert",
            paramLabel = "<file>",
            description = "CA certificate for verifying clients.")
    String tlsAuthority;

    @Option(names = "--tlscert", paramLabel = "<file>", description = "The proxy's certificate.")
    String tlsCertificate;

    @Option(names = "--tlskey", paramLabel = "<file>", description = "The proxy's private key.")
    String tlsKey;

    @Option(
            names = "--no-detect-tls",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Serve plain TCP instead of following dockerd's TLS settings. Any client then"
                            + " has root.")
    boolean noDetectTls;

    /** Empty if there is no proxy. */
    @Override
    public Optional<ProxySettings> settings(NodeConfig node, Environment environment) {
        if (!isOn) {
            return Optional.empty();
        }
        List<String> given = Arguments.split(addresses);
        return Optional.of(
                new ProxySettings(
                        given.isEmpty()
                                ? List.of(byDefault(environment))
                                : given.stream().map(ProxyOptions::address).distinct().toList(),
                        !given.isEmpty(),
                        tls(),
                        !noDefaultAddress,
                        !noRewriteHosts,
                        !noMulticastRoute,
                        rewriteInspect,
                        !withoutDns,
                        Optional.ofNullable(hostnameLabel).filter(label -> !label.isBlank()),
                        hostnameRewrite()));
    }

    /**
     * As in Weave Net, the proxy listens on TCP if {@code DOCKER_HOST} is an address of this host,
     * because Docker's API is already exposed there.
     */
    private static HttpAddress byDefault(Environment environment) {
        String docker = environment.variable("DOCKER_HOST");
        if (docker == null || !docker.startsWith(TCP)) {
            return ProxySettings.ADDRESS_DEFAULT;
        }
        try {
            String host = withPort(docker.substring(TCP.length()));
            InetAddress asked =
                    HttpAddress.parse(host) instanceof HttpAddress.Tcp tcp
                            ? tcp.address().getAddress()
                            : null;
            return asked != null && NetworkInterface.getByInetAddress(asked) != null
                    ? new HttpAddress.Tcp(new InetSocketAddress(asked, PORT_DEFAULT))
                    : ProxySettings.ADDRESS_DEFAULT;
        } catch (IllegalArgumentException | SocketException _) {
            return ProxySettings.ADDRESS_DEFAULT;
        }
    }

    /** Docker's format: a scheme, and an optional port. */
    private static HttpAddress address(String given) {
        String address = given.startsWith(UNIX) ? given.substring(UNIX.length()) : given;
        if (given.startsWith(TCP) || !address.startsWith("/")) {
            address = withPort(given.startsWith(TCP) ? given.substring(TCP.length()) : given);
        }
        try {
            return HttpAddress.parse(address);
        } catch (IllegalArgumentException _) {
            throw Arguments.wrong("-H", given, "unix:///path/to/socket or tcp://host:port");
        }
    }

    private static String withPort(String given) {
        String host = given.isEmpty() ? HOST_DEFAULT : given;
        boolean hasPort = host.lastIndexOf(':') > host.lastIndexOf(']');
        return hasPort ? host : host + ":" + PORT_DEFAULT;
    }

    private HostnameRewrite hostnameRewrite() {
        String match = Arguments.isEmpty(hostnameMatch) ? "(.*)" : hostnameMatch;
        String replacement = hostnameReplacement == null ? "$1" : hostnameReplacement;
        try {
            return new HostnameRewrite(match, replacement);
        } catch (PatternSyntaxException e) {
            throw Arguments.wrong(
                    "--hostname-match", match, "a regular expression: " + e.getDescription());
        } catch (IllegalArgumentException e) {
            throw Arguments.wrong(
                    "--hostname-replacement",
                    replacement,
                    "text with $1 or ${name} for groups of --hostname-match, which "
                            + e.getMessage());
        }
    }

    private ProxySettings.Tls tls() {
        if (!tls && !tlsVerify) {
            boolean hasFile =
                    Stream.of(tlsAuthority, tlsCertificate, tlsKey)
                            .anyMatch(file -> !Arguments.isEmpty(file));
            if (hasFile) {
                throw new UsageException(
                        "--tlscacert, --tlscert and --tlskey require --tls or --tlsverify");
            }
            return noDetectTls ? ProxySettings.Tls.OFF : ProxySettings.Tls.DETECTED;
        }
        return new ProxySettings.Tls(
                false,
                true,
                tlsVerify,
                tlsVerify ? file("--tlscacert", tlsAuthority) : null,
                file("--tlscert", tlsCertificate),
                file("--tlskey", tlsKey));
    }

    private static Path file(String flag, String given) {
        if (Arguments.isEmpty(given) || given.indexOf('\0') >= 0) {
            throw Arguments.wrong(flag, "", "a PEM file, required by --tls or --tlsverify");
        }
        return Path.of(given);
    }
}
