package weave.tools.flows.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All connections from one end to one port of another with the same verdict.
 *
 * @param masqueradedAs the host or gateway that the destination saw, and its policy judged, in
 *     place of the source
 * @param service what the source addressed if not the destination: {@code namespace/name} or {@code
 *     address:port}
 * @param protocol {@code TCP}, {@code UDP}, {@code SCTP}, {@code ICMP} or a number; empty with
 *     {@link #MANY_PORTS}
 * @param port the destination's; 0 if the protocol has none
 * @param policies that decided; empty if none selects either end
 * @param firstSeen within the report's period, in milliseconds since the Unix epoch
 * @param domain the name under which the source had resolved the destination, if a domain rule
 *     matched it, or if a policy has denied the flow or would; otherwise empty
 */
public record Flow(
        FlowEnd source,
        FlowEnd destination,
        Optional<FlowEnd> masqueradedAs,
        String service,
        String protocol,
        int port,
        Verdict verdict,
        List<String> policies,
        FlowCounts counts,
        long firstSeen,
        long lastSeen,
        Gateways gateways,
        String domain,
        FlowRemarks remarks) {
    /** The port of a flow that sums the traffic beyond a limit, such as a port scan. */
    public static final int MANY_PORTS = -1;

    /** The decision of network policy. */
    public enum Verdict {
        ALLOWED,
        DENIED_AT_EGRESS,
        DENIED_AT_INGRESS
    }

    /** Without a domain name. */
    public Flow(
            FlowEnd source,
            FlowEnd destination,
            Optional<FlowEnd> masqueradedAs,
            String service,
            String protocol,
            int port,
            Verdict verdict,
            List<String> policies,
            FlowCounts counts,
            long firstSeen,
            long lastSeen,
            Gateways gateways) {
        this(
                source,
                destination,
                masqueradedAs,
                service,
                protocol,
                port,
                verdict,
                policies,
                counts,
                firstSeen,
                lastSeen,
                gateways,
                "",
                FlowRemarks.NONE);
    }

    /** Without gateways. */
    public Flow(
            FlowEnd source,
            FlowEnd destination,
            Optional<FlowEnd> masqueradedAs,
            String service,
            String protocol,
            int port,
            Verdict verdict,
            List<String> policies,
            FlowCounts counts,
            long firstSeen,
            long lastSeen) {
        this(
                source,
                destination,
                masqueradedAs,
                service,
                protocol,
                port,
                verdict,
                policies,
                counts,
                firstSeen,
                lastSeen,
                Gateways.NONE);
    }

    public boolean isDenied() {
        return verdict != Verdict.ALLOWED;
    }

    public Flow withEnds(FlowEnd client, FlowEnd server, Optional<FlowEnd> seenAs) {
        return new Flow(
                client, server, seenAs, service, protocol, port, verdict, policies, counts,
                firstSeen, lastSeen, gateways, domain, remarks);
    }

    public Flow withGateways(Gateways all) {
        return new Flow(
                source,
                destination,
                masqueradedAs,
                service,
                protocol,
                port,
                verdict,
                policies,
                counts,
                firstSeen,
                lastSeen,
                all,
                domain,
                remarks);
    }

    /** With further gateways. */
    public Flow through(Gateways more) {
        return more.isEmpty() ? this : withGateways(gateways.plus(more));
    }

    /** Its source, its destination and its gateways. */
    public Stream<FlowEnd> participants() {
        return Stream.concat(Stream.of(source, destination), gateways.all());
    }

    public Flow withNames(String serviceName, List<String> policyNames) {
        return new Flow(
                source,
                destination,
                masqueradedAs,
                serviceName,
                protocol,
                port,
                verdict,
                policyNames,
                counts,
                firstSeen,
                lastSeen,
                gateways,
                domain,
                remarks);
    }

    public Flow withDomain(String name) {
        return new Flow(
                source,
                destination,
                masqueradedAs,
                service,
                protocol,
                port,
                verdict,
                policies,
                counts,
                firstSeen,
                lastSeen,
                gateways,
                name,
                remarks);
    }

    public Flow withRemarks(FlowRemarks all) {
        return new Flow(
                source,
                destination,
                masqueradedAs,
                service,
                protocol,
                port,
                verdict,
                policies,
                counts,
                firstSeen,
                lastSeen,
                gateways,
                domain,
                all);
    }

    /** Whether it is allowed only because a policy is audited. */
    public boolean wouldBeDenied() {
        return remarks.wouldDeny();
    }

    public Flow withCounts(FlowCounts totals, long first, long last) {
        return new Flow(
                source,
                destination,
                masqueradedAs,
                service,
                protocol,
                port,
                verdict,
                policies,
                totals,
                first,
                last,
                gateways,
                domain,
                remarks);
    }

    /** Whether its ports, and perhaps one end, are unknown. */
    public boolean isOverflow() {
        return port == MANY_PORTS;
    }
}
