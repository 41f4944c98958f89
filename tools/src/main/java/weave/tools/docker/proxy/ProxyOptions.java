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
                    "Stand in front of Docker, so that containers are attached before their"
                            + " programs run; see weave env.")
    boolean isOn;

    @Option(
            names = "-H",
            paramLabel = "<address>",
            description =
                    "Where the proxy listens: unix://<path> or tcp://<host>:<port>; several may be"
                            + " given. [unix:///var/run/weave/weave.sock]")
    List<String> addresses = new ArrayList<>();

    @Option(
            names = "--no-default-ipalloc",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Proxy: attach only containers that have WEAVE_CIDR.")
    boolean noDefaultAddress;

    @Option(
            names = "--no-rewrite-hosts",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Proxy: leave the container's own address in its /etc/hosts.")
    boolean noRewriteHosts;

    @Option(
            names = "--no-multicast-route",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Proxy: containers do not send multicast to the switch.")
    boolean noMulticastRoute;

    @Option(
            names = "--rewrite-inspect",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Proxy: docker inspect shows the address on the switch.")
    boolean rewriteInspect;

    @Option(
            names = "--without-dns",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Proxy: containers do not ask this daemon for names.")
    boolean withoutDns;

    @Option(
            names = "--hostname-from-label",
            paramLabel = "<label>",
            description = "Proxy: the label that a container's host name is taken from.")
    String hostnameLabel;

    @Option(
            names = "--hostname-match",
            paramLabel = "<pattern>",
            description = "Proxy: the part of a container's name that is looked for. [(.*)]")
    String hostnameMatch;

    @Option(
            names = "--hostname-replacement",
            paramLabel = "<text>",
            description = "Proxy: the host name made of that part. [$1]")
    String hostnameReplacement;

    @Option(
            names = "--tls",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Proxy: clients come by TLS.")
    boolean tls;

    @Option(
            names = "--tlsverify",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Proxy: the same, and only those with a certificate of --tlscacert.")
    boolean tlsVerify;

    @Option(names = "--tlscacert", paramLabel = "<file>", description = "Who signs clients.")
    String tlsAuthority;

    @Option(names = "--tlscert", paramLabel = "<file>", description = "The proxy's certificate.")
    String tlsCertificate;

    @Option(names = "--tlskey", paramLabel = "<file>", description = "Its private key.")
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
