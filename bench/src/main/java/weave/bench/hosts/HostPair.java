package weave.bench.hosts;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.bench.hosts.agent.Connection;
import weave.bench.hosts.agent.HostAgent;
import weave.bench.hosts.agent.HostDescription;
import weave.bench.hosts.agent.LocalAgent;
import weave.bench.hosts.session.ConnectionLostException;
import weave.bench.lab.BenchException;
import weave.bench.lab.Commands;
import weave.bench.traffic.PathMtuProbe;
import weave.bench.traffic.Ports;
import weave.bench.traffic.Responder;
import weave.bench.traffic.TrafficPath;

/** The two hosts of a session, seen from the client. */
public record HostPair(LocalAgent client, HostAgent server, Ports ports, PairFacts facts) {
    private static final Pattern MIN_RTT = Pattern.compile("minrtt:([0-9]+(?:\\.[0-9]+)?)");

    /** Probes the path first, because the server's description needs full-size packets. */
    public static HostPair of(
            LocalAgent client, HostAgent server, Ports ports, Consumer<String> progress) {
        TrafficPath link = path(client, server, HostAgent.LINK, () -> {});
        PathMtuProbe.Result mtu = PathMtuProbe.measure(link);
        HostDescription other =
                mtu.isNarrower() ? describeAcross(link, mtu, server, progress) : server.describe();
        PairFacts facts =
                new PairFacts(
                        client.describe(),
                        other,
                        roundTripMicros(client, ports),
                        mtu.measured().orElse(0));
        return new HostPair(client, server, ports, facts);
    }

    /** A path that is narrower than the hosts' MTU may stall streams, or the control connection. */
    private static HostDescription describeAcross(
            TrafficPath link,
            PathMtuProbe.Result mtu,
            HostAgent server,
            Consumer<String> progress) {
        int measured = mtu.measured().orElseThrow();
        String finding =
                "the path MTU to %s is %d, but this host's MTU is %d"
                        .formatted(link.near().peerIp(), measured, mtu.configured());
        String failure = finding + ", so TCP stalls; " + SettingRules.narrowPathRemedy(measured);
        progress.accept(finding + "; testing whether TCP passes");
        try {
            if (PathMtuProbe.stallsTcp(link)) {
                throw new BenchException(failure);
            }
            return server.describe();
        } catch (ConnectionLostException _) {
            throw new BenchException(failure);
        }
    }

    /** The kernel's figure for the control connection, which excludes the JVMs; 0 if unknown. */
    private static double roundTripMicros(LocalAgent client, Ports ports) {
        String server = "[" + client.endpoint(HostAgent.LINK).peerIp() + "]:" + ports.control();
        Matcher millis =
                MIN_RTT.matcher(Commands.run(List.of("ss", "-tinH", "dst", server)).stdout());
        return millis.find() ? Double.parseDouble(millis.group(1)) * 1e3 : 0;
    }

    List<HostAgent> agents() {
        return List.of(client, server);
    }

    /** The connection between the hosts' installed daemons; empty if there is none. */
    public Optional<Connection> installedConnection() {
        if (facts.client().installed() == null || facts.server().installed() == null) {
            return Optional.empty();
        }
        return Optional.ofNullable(
                client.connection(HostAgent.INSTALLED, facts.server().installed().name()));
    }

    TrafficPath path(int slot, Runnable sampler) {
        return path(client, server, slot, sampler);
    }

    private static TrafficPath path(
            LocalAgent client, HostAgent server, int slot, Runnable sampler) {
        return new TrafficPath(client.endpoint(slot), spec -> respond(server, slot, spec), sampler);
    }

    private static Responder respond(HostAgent server, int slot, Responder.Spec spec) {
        server.startResponder(slot, spec);
        return new Responder() {
            @Override
            public Count count() {
                return server.count(spec.kind());
            }

            @Override
            public void close() {
                server.stopResponder(spec.kind());
            }
        };
    }
}
