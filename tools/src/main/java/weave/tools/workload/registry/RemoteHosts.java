package weave.tools.workload.registry;

import weave.core.peer.PeerName;

/** How complete the registry's knowledge of other hosts is. Used on the control loop. */
public interface RemoteHosts {
    /** Whether the registry has had all workloads of this peer, since this daemon started. */
    boolean hasAnswered(PeerName peer);

    /** Whether the peer forwards without its daemon, or may do so behind a network outage. */
    boolean isUnattended(PeerName peer);

    /** Whether the peer's certificate is revoked. */
    boolean isRevoked(PeerName peer);

    /** Adds a listener for further revocations. */
    void onRevocation(Runnable listener);

    /** Whether the mesh has no other peer. */
    boolean isAlone();

    /**
     * Whether there are peers, and each has answered or has probably sent its workloads unasked.
     */
    boolean haveAllReported();
}
