package weave.tools.docker.proxy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;
import weave.tools.support.http.HttpAddress;

/** Validates the Docker proxy's flags. */
final class ProxyArguments {
    private static final String UNIX = "unix://";
    private static final String TCP = "tcp://";
    private static final String HOST_DEFAULT = "127.0.0.1";
    private static final int PORT_DEFAULT = 12_375;

    private ProxyArguments() {}

    /**
     * @return empty if there is no proxy
     * @throws UsageException if a flag is wrong
     */
    static Optional<ProxySettings> proxy(ProxyOptions options, Environment environment) {
        if (!options.isOn) {
            return Optional.empty();
        }
        List<String> given = Arguments.split(options.addresses);
        return Optional.of(
                new ProxySettings(
                        given.isEmpty()
                                ? List.of(byDefault(environment))
                                : given.stream().map(ProxyArguments::address).distinct().toList(),
                        !given.isEmpty(),
                        tls(options),
                        !options.noDefaultAddress,
                        !options.noRewriteHosts,
                        !options.noMulticastRoute,
                        options.rewriteInspect,
                        !options.withoutDns,
                        Optional.ofNullable(options.hostnameLabel)
                                .filter(label -> !label.isBlank()),
                        hostnameRewrite(options)));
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

    private static HostnameRewrite hostnameRewrite(ProxyOptions options) {
        String match = Arguments.isEmpty(options.hostnameMatch) ? "(.*)" : options.hostnameMatch;
        String replacement =
                options.hostnameReplacement == null ? "$1" : options.hostnameReplacement;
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

    private static ProxySettings.Tls tls(ProxyOptions options) {
        boolean isOn = options.tls || options.tlsVerify;
        if (!isOn) {
            boolean hasFile =
                    Stream.of(options.tlsAuthority, options.tlsCertificate, options.tlsKey)
                            .anyMatch(file -> !Arguments.isEmpty(file));
            if (hasFile) {
                throw new UsageException(
                        "--tlscacert, --tlscert and --tlskey require --tls or --tlsverify");
            }
            return options.noDetectTls ? ProxySettings.Tls.OFF : ProxySettings.Tls.DETECTED;
        }
        return new ProxySettings.Tls(
                false,
                true,
                options.tlsVerify,
                options.tlsVerify ? file("--tlscacert", options.tlsAuthority) : null,
                file("--tlscert", options.tlsCertificate),
                file("--tlskey", options.tlsKey));
    }

    private static Path file(String flag, String given) {
        if (Arguments.isEmpty(given) || given.indexOf('\0') >= 0) {
            throw Arguments.wrong(flag, "", "a PEM file, required by --tls or --tlsverify");
        }
        return Path.of(given);
    }
}
