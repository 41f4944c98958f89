package weave.tools.flows;

import java.util.Optional;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.Flow.Verdict;
import weave.tools.flows.model.FlowRemarks;

/**
 * A flow as one local container's port sees it.
 *
 * @param isOutbound whether that container is the source
 * @param isMasqueraded whether this host has replaced the source address
 * @param forwardedTo the destination of an inbound flow for which the container is a gateway
 * @param domain see {@link Flow#domain}
 */
record FlowKey(
        EndRef own,
        EndRef peer,
        boolean isOutbound,
        boolean isDenied,
        boolean isMasqueraded,
        String service,
        String protocol,
        int port,
        Optional<EndRef> forwardedTo,
        String domain,
        FlowRemarks remarks) {
    /** A flow of which the container is an end. */
    FlowKey(
            EndRef own,
            EndRef peer,
            boolean isOutbound,
            boolean isDenied,
            boolean isMasqueraded,
            String service,
            String protocol,
            int port) {
        this(
                own,
                peer,
                isOutbound,
                isDenied,
                isMasqueraded,
                service,
                protocol,
                port,
                Optional.empty(),
                "",
                FlowRemarks.NONE);
    }

    FlowKey with(String name, FlowRemarks all) {
        return name.equals(domain) && all.equals(remarks)
                ? this
                : new FlowKey(
                        own,
                        peer,
                        isOutbound,
                        isDenied,
                        isMasqueraded,
                        service,
                        protocol,
                        port,
                        forwardedTo,
                        name,
                        all);
    }

    EndRef source() {
        return isOutbound ? own : peer;
    }

    EndRef destination() {
        return isOutbound ? peer : forwardedTo.orElse(own);
    }

    Verdict verdict() {
        if (!isDenied) {
            return Verdict.ALLOWED;
        }
        return isOutbound ? Verdict.DENIED_AT_EGRESS : Verdict.DENIED_AT_INGRESS;
    }

    /** The flow that sums the further ports of this one's peer. */
    FlowKey anyPort() {
        return overflow(peer, forwardedTo);
    }

    /** The flow that sums the further peers of this one's container. */
    FlowKey anyPeer() {
        return overflow(EndRef.OVERFLOW, forwardedTo.map(_ -> EndRef.OVERFLOW));
    }

    private FlowKey overflow(EndRef other, Optional<EndRef> beyond) {
        return new FlowKey(
                own,
                other,
                isOutbound,
                isDenied,
                false,
                "",
                "",
                Flow.MANY_PORTS,
                beyond,
                "",
                remarks.withoutDetails());
    }
}
