package weave.tools.mesh.traversal;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Option;
import weave.gossip.mesh.PeerSyntax;
import weave.gossip.traversal.Traversal;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;

/** The flags of NAT traversal and the TCP fallback, as they were given. */
public final class TraversalOptions implements FlagGroup<TraversalSettings> {
    private static final String ADVERTISE = "--advertise-address";
    private static final int ADVERTISED_MAX = 8;

    @Option(
            names = ADVERTISE,
            paramLabel = "<address>[:<port>],...",
            description =
                    "Up to 8 public addresses or DNS names that a NAT forwards to the mesh port.")
    List<String> advertised = new ArrayList<>();

    @Option(
            names = "--no-nat-traversal",
            description = "Do not try private addresses, advertised addresses or hole punching.")
    boolean noTraversal;

    @Option(
            names = "--no-tcp-fallback",
            description = "Do not carry frames over TCP where UDP is blocked.")
    boolean noFallback;

    @Override
    public TraversalSettings settings(NodeConfig node, Environment environment) {
        List<InetSocketAddress> addresses =
                advertised.stream()
                        .flatMap(list -> Arrays.stream(list.split(",", -1)))
                        .map(String::strip)
                        .filter(text -> !text.isEmpty())
                        .map(text -> parse(text, node.port()))
                        .distinct()
                        .toList();
        if (addresses.size() > ADVERTISED_MAX) {
            throw new UsageException(ADVERTISE + ": at most " + ADVERTISED_MAX + " addresses");
        }
        boolean connects = node.discovery() && !noTraversal;
        return new TraversalSettings(
                new Traversal.Settings(node.host(), node.port(), connects, !noFallback), addresses);
    }

    private static InetSocketAddress parse(String text, int meshPort) {
        return PeerSyntax.unresolved(text, meshPort)
                .filter(_ -> PeerSyntax.isValid(text))
                .orElseThrow(() ->
                        Arguments.wrong(
                                ADVERTISE,
                                text,
                                "a routable IP address or a name, with optional :port, like"
                                        + " [fd00::5]:6783"));
    }
}
