package weave.tools.docker.proxy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flags about the proxy in front of Docker, as they were given. */
public final class ProxyOptions implements FlagGroup<Optional<ProxySettings>> {
    @Option(
            names = "--proxy",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Enable the Docker API proxy, which attaches containers before their entrypoint"
                            + " runs; see weave env.")
    boolean isOn;

    @Option(
            names = "-H",
            paramLabel = "<address>",
            description =
                    "Listen address of the Docker API proxy: unix://<path> or tcp://<host>:<port>;"
                            + " may be repeated. [unix:///var/run/weave/weave.sock]")
    List<String> addresses = new ArrayList<>();

    @Option(
            names = "--no-default-ipalloc",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Proxy: do not allocate IP addresses by default; attach only containers that"
                            + " have WEAVE_CIDR.")
    boolean noDefaultAddress;

    @Option(
            names = "--no-rewrite-hosts",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Proxy: do not rewrite /etc/hosts with the container's overlay address.")
    boolean noRewriteHosts;

    @Option(
            names = "--no-multicast-route",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Proxy: do not add a multicast route through the overlay interface.")
    boolean noMulticastRoute;

    @Option(
            names = "--rewrite-inspect",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Proxy: show the overlay IP and MAC address in docker inspect.")
    boolean rewriteInspect;

    @Option(
            names = "--without-dns",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Proxy: do not configure containers to use this daemon's DNS server.")
    boolean withoutDns;

    @Option(
            names = "--hostname-from-label",
            paramLabel = "<label>",
            description = "Proxy: take the container's hostname from this Docker label.")
    String hostnameLabel;

    @Option(
            names = "--hostname-match",
            paramLabel = "<pattern>",
            description =
                    "Proxy: Go regular expression matched against the container name to derive its"
                            + " hostname; may have (?P<name>...) groups. [(.*)]")
    String hostnameMatch;

    @Option(
            names = "--hostname-replacement",
            paramLabel = "<text>",
            description =
                    "Proxy: replacement for --hostname-match that yields the hostname; $1, $name or"
                            + " $${name} inserts a group. [$1]")
    String hostnameReplacement;

    @Option(
            names = "--tls",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Proxy: require TLS from TCP clients.")
    boolean tls;

    @Option(
            names = "--tlsverify",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Proxy: require TLS and a client certificate signed by --tlscacert (mutual"
                            + " TLS).")
    boolean tlsVerify;

    @Option(
            names = "--tlscacert",
            paramLabel = "<file>",
            description = "Proxy: CA certificate for verifying TLS clients.")
    String tlsAuthority;

    @Option(
            names = "--tlscert",
            paramLabel = "<file>",
            description = "Proxy: TLS server certificate.")
    String tlsCertificate;

    @Option(
            names = "--tlskey",
            paramLabel = "<file>",
            description = "Proxy: private key of the TLS server certificate.")
    String tlsKey;

    @Option(
            names = "--no-detect-tls",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Proxy: serve TCP clients without TLS, whatever dockerd requires. Any client"
                            + " then has root on this host.")
    boolean noDetectTls;

    @Override
    public Optional<ProxySettings> settings(NodeConfig node, Environment environment) {
        return ProxyArguments.proxy(this, environment);
    }
}
