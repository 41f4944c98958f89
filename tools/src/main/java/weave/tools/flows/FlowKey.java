package weave.tools.flows;

import weave.tools.flows.model.Flow;
import weave.tools.flows.model.Flow.Verdict;

/**
 * A flow as one local container's port sees it.
 *
 * @param isOutbound whether that container is the source
 * @param isMasqueraded whether this host has replaced the source address
 */
record FlowKey(
        EndRef own,
        EndRef peer,
        boolean isOutbound,
        boolean isDenied,
        boolean isMasqueraded,
        String service,
        String protocol,
        int port) {
    EndRef source() {
        return isOutbound ? own : peer;
    }

    EndRef destination() {
        return isOutbound ? peer : own;
    }

    Verdict verdict() {
        if (!isDenied) {
            return Verdict.ALLOWED;
        }
        return isOutbound ? Verdict.DENIED_AT_EGRESS : Verdict.DENIED_AT_INGRESS;
    }

    /** The flow that sums the further ports of this one's peer. */
    FlowKey anyPort() {
        return overflow(peer);
    }

    /** The flow that sums the further peers of this one's container. */
    FlowKey anyPeer() {
        return overflow(EndRef.OVERFLOW);
    }

    private FlowKey overflow(EndRef other) {
        return new FlowKey(own, other, isOutbound, isDenied, false, "", "", Flow.MANY_PORTS);
    }
}
