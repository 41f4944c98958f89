package weave.bench.hosts;

import java.util.List;
import java.util.Optional;
import weave.bench.hosts.agent.HostDescription;
import weave.bench.hosts.agent.TuningFlags;
import weave.core.fastdp.FastMtu;
import weave.core.sleeve.SleeveLayout;

/**
 * The two hosts and the path between them.
 *
 * @param roundTripMicros the shortest on the control connection; 0 if unknown
 * @param measuredMtu the longest packet that passed in both directions; 0 if none did
 */
public record PairFacts(
        HostDescription client, HostDescription server, double roundTripMicros, int measuredMtu) {
    public List<HostDescription> both() {
        return List.of(client, server);
    }

    public int pathMtu() {
        return measuredMtu > 0 ? Math.min(measuredMtu, routeMtu()) : routeMtu();
    }

    /** The MTU that both hosts' settings allow. */
    int routeMtu() {
        return Math.min(client.routeMtu(), server.routeMtu());
    }

    boolean usesIpv6() {
        return client.address().contains(":");
    }

    /** Whether both ends allow variants that disturb their host. */
    public boolean allowsDisruption() {
        return client.allowsDisruption() && server.allowsDisruption();
    }

    Optional<String> disruption(TuningFlags flags) {
        return client.disruption(flags).or(() -> server.disruption(flags));
    }

    /** Whether unencrypted traffic could be routed directly. */
    public boolean suitsDirectRouting() {
        return !usesIpv6() && client.sharesSubnet() && server.sharesSubnet();
    }

    /** The CPUs of the smaller host. */
    int cpus() {
        return Math.min(client.environment().cores(), server.environment().cores());
    }

    /** The largest overlay MTU that the path carries. */
    int largestMtu(boolean isUserSpace, boolean isEncrypted) {
        return isUserSpace
                ? SleeveLayout.largestMtu(pathMtu(), isEncrypted, usesIpv6())
                : FastMtu.largest(pathMtu(), isEncrypted, usesIpv6());
    }
}
