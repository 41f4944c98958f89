package weave.gossip.ipam;

import java.util.Optional;
import weave.gossip.membership.Membership;

/** The conditions under which a peer allocates nothing, or may not vote for a first ring. */
final class AllocationGate {
    private final IpamMesh mesh;
    private boolean isRepairing;
    private boolean isChecking;
    private boolean isJoining;
    private boolean mayVote = true;
    private boolean missesPeers;
    private boolean hasLeft;
    private long version;

    /** The membership in which all members have answered; they say nothing of another network. */
    private Optional<Membership> heardIn = Optional.empty();

    AllocationGate(IpamMesh mesh) {
        this.mesh = mesh;
    }

    /** A number that grows with every change that shows in this peer's {@link UsageRecord}. */
    long version() {
        return version;
    }

    boolean isClosed() {
        return whyClosed().isPresent();
    }

    /** What every allocation and grant waits for; empty if they may go ahead. */
    Optional<String> whyClosed() {
        if (isJoining) {
            return Optional.of("`weave join` to finish");
        }
        if (isChecking) {
            return mesh.hold().or(() -> Optional.of("its peers to confirm the saved addresses"));
        }
        return isRepairing ? Optional.of("an IPAM repair to finish") : mesh.hold();
    }

    /** Whether {@code weave join} is about to connect this host to a network. */
    boolean isJoining() {
        return isJoining;
    }

    void joining(boolean value) {
        isJoining = value;
    }

    void repairing(boolean value) {
        isRepairing = value;
    }

    /** Whether the saved ring is still being compared with the peers'. */
    boolean isChecking() {
        return isChecking;
    }

    void checking(boolean value) {
        isChecking = value;
        version++;
    }

    boolean mayVote() {
        return mayVote;
    }

    void mayVote(boolean value) {
        mayVote = value;
    }

    /** Whether every member has answered that it has no ring. */
    boolean hasHeardMembers() {
        return heardIn.isPresent() && heardIn.equals(mesh.membership());
    }

    void hasHeardMembers(boolean value) {
        heardIn = mesh.membership().filter(_ -> value);
    }

    /** Whether a known peer had not answered when this peer last looked for a ring. */
    boolean missesPeers() {
        return missesPeers;
    }

    void missesPeers(boolean value) {
        version += value == missesPeers ? 0 : 1;
        missesPeers = value;
    }

    /** Whether this peer has handed its ranges over for good. */
    boolean hasLeft() {
        return hasLeft;
    }

    void left() {
        hasLeft = true;
        version++;
    }
}
