package weave.gossip.ipam;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import weave.core.peer.PeerName;
import weave.gossip.membership.Member;

/** Brings a first ring about: by a vote, or by asking others for one if we do not vote. */
final class Election {
    private final Estate estate;
    private final IpamMessenger messenger;
    private final Runnable ringUpdated;
    private boolean waiting;

    /** Whether a ring is wanted, but this peer may not vote yet. */
    private boolean deferred;

    /** Whether a host is about to join, which may bring a ring. */
    private boolean awaitsJoin;

    /**
     * @param ringUpdated called when there is a ring
     */
    Election(Estate estate, IpamMessenger messenger, Runnable ringUpdated) {
        this.estate = estate;
        this.messenger = messenger;
        this.ringUpdated = ringUpdated;
    }

    /** Whether an election was started here and is not over. */
    boolean isWaiting() {
        return waiting || deferred;
    }

    /** Starts an election if there is neither a ring nor an election. */
    void begin() {
        if (!estate.ring().isEmpty() || waiting) {
            return;
        }
        deferred =
                !estate.gate().mayVote()
                        || !estate.mesh().arePeersKnown()
                        || awaitsJoin
                        || isJoining();
        if (deferred) {
            return;
        }
        IpamInit init = estate.config().init();
        if (init.mode() == IpamInit.Mode.SEED) {
            divide(init.seeds());
            return;
        }
        waiting = true;
        if (estate.paxos().isElector()) {
            estate.paxos().quorum(quorum());
        }
        propose();
        decideIfAgreed();
    }

    void awaitsJoin(boolean value) {
        awaitsJoin = value;
        resume();
    }

    /**
     * Whether no other ring can exist, arrive, or come of a vote that is under way. Only the
     * founder adopts a ring, because two issuers could adopt two at once.
     */
    boolean mayAdopt() {
        int voters = estate.paxos().known().size();
        return estate.gate().mayVote()
                && !estate.members().hasJoined()
                && !awaitsJoin
                && !isJoining()
                && (voters <= 1 || voters < estate.paxos().quorum());
    }

    /** Starts what had to be deferred, if it may start by now. */
    void resume() {
        if (deferred) {
            begin();
        }
    }

    /**
     * Makes a new proposal once in a while, as the last one may have met another's, or nobody knew
     * how many vote.
     */
    void tick() {
        if (waiting && (estate.paxos().quorum() == 0 || isJoining())) {
            waiting = false;
            begin();
        } else if (waiting) {
            propose();
        }
    }

    /** Takes what another peer knows of the election. */
    void heard(Map<PaxosNode, PaxosClaims> theirs) {
        Paxos paxos = estate.paxos();
        if (!estate.gate().mayVote() || !paxos.isElector() || !paxos.update(theirs)) {
            return;
        }
        estate.journal().changed();
        if (paxos.think()) {
            messenger.broadcast();
        }
        decideIfAgreed();
    }

    /** Takes the request of a peer that does not vote but wants a ring. */
    void cryHeard() {
        awaitsJoin = false;
        if (estate.paxos().isElector()) {
            begin();
        }
    }

    /** Makes a ring that is divided among these peers. */
    void divide(List<PeerName> among) {
        estate.ring(Ring.divided(estate.universe(), estate.self(), among));
        estate.recovery(Recovery.NONE);
        ringUpdated.run();
        messenger.broadcast();
    }

    /** Ends the election, because there is a ring. */
    void over() {
        waiting = false;
        deferred = false;
        estate.forgetElection();
    }

    /** Says for people how far the election has come. */
    String progress() {
        if (deferred && (awaitsJoin || isJoining())) {
            return awaitsJoin ? "a host is joining" : "this host is requesting the network's ring";
        }
        if (deferred) {
            return "this host has no saved ring and is requesting one from all its peers";
        }
        return "quorum " + estate.paxos().quorum() + ", known " + estate.paxos().known().size();
    }

    private int quorum() {
        IpamInit init = estate.config().init();
        if (estate.needsAllMembers()) {
            // Each member has other direct peers, so majorities of those need not overlap.
            Set<PeerName> electors = new HashSet<>(Set.of(estate.self()));
            estate.mesh().peers().stream().filter(this::isElector).forEach(electors::add);
            estate.members()
                    .live()
                    .map(Member::name)
                    .filter(name -> !estate.mesh().isReachable(name))
                    .forEach(electors::add);
            return Math.max(electors.size(), init.count()) / 2 + 1;
        }
        int voters = init.count() == 0 ? estate.mesh().voters() : init.count();
        return voters == 0 ? 0 : voters / 2 + 1;
    }

    /** A peer without a usage record runs without IPAM. An observer votes only if all are. */
    private boolean isElector(PeerName peer) {
        boolean areAllObservers = estate.config().init().mode() == IpamInit.Mode.OBSERVER;
        return estate.others()
                .of(peer)
                .filter(it -> areAllObservers || !it.has(UsageRecord.IS_OBSERVER))
                .isPresent();
    }

    private void propose() {
        if (estate.paxos().isElector()) {
            estate.paxos().propose();
            estate.journal().changed();
        }
        messenger.broadcast();
    }

    private void decideIfAgreed() {
        if (!isJoining()) {
            estate.paxos().consensus().ifPresent(this::divide);
        }
    }

    /**
     * A host that joins answers proposals, but makes none and decides nothing. It knows only the
     * issuer, so its quorum need not overlap that of another new host.
     */
    private boolean isJoining() {
        return estate.gate().isJoining()
                || (estate.needsAllMembers()
                        ? estate.awaitsMembers()
                        : estate.recovery().isJoining());
    }
}
