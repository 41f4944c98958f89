package weave.tools.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MeshMembership;
import weave.gossip.membership.Refusal;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;

/** The problems of a member that follow from the log and the connections. */
final class MembershipFindings {
    /** Gossip stops admitting hosts at 7 MiB. */
    static final int LOG_WARNING_BYTES = 6 << 20;

    private static final String JOIN_AGAIN =
            "to return, run `weave invite` on an administrator and `weave join` here";

    private MembershipFindings() {}

    static List<Finding> of(Membership own, MeshMembership mesh) {
        int logBytes = own.logBytes();
        List<Finding> findings = new ArrayList<>();
        List<MeshMembership.Neighbour> neighbours = mesh.neighbours();
        boolean isAdmitted = neighbours.stream().anyMatch(it -> it.key().isPresent());
        ended(own)
                .or(() -> mesh.rejection().map(it -> refused(own, it, isAdmitted)))
                .ifPresent(findings::add);
        neighbours.stream()
                .filter(MeshMembership.Neighbour::isOfAnotherNetwork)
                .map(MembershipFindings::foreign)
                .forEach(findings::add);
        if (logBytes > LOG_WARNING_BYTES) {
            findings.add(
                    Finding.warn(
                            Reasons.MEMBERSHIP_LOG_FULL,
                            "log",
                            "the membership log has %s KiB; at 7 MiB no more hosts can join"
                                    .formatted(logBytes >> 10),
                            "run `weave invite --new-network --reusable` on an administrator, and"
                                    + " `weave join --replace` with its token on all other hosts"));
        }
        outdated(own, mesh).ifPresent(findings::add);
        return findings;
    }

    /** A member was rolled back, or was offline when the feature was first used. */
    private static Optional<Finding> outdated(Membership own, MeshMembership mesh) {
        boolean usesDocuments =
                own.policy().isPresent()
                        || own.roster().members().stream()
                                .anyMatch(it ->
                                        it.isLive()
                                                && (it.isEphemeral() || !it.groups().isEmpty()));
        List<String> old =
                usesDocuments ? MemberNames.nickNamesOf(own, mesh.outdated().stream()) : List.of();
        return Optional.of(old)
                .filter(it -> !it.isEmpty())
                .map(it ->
                        Finding.warn(
                                Reasons.MEMBER_OUTDATED,
                                "members",
                                "the network uses ephemeral hosts, groups or one policy, which the"
                                        + " older weaved ignores on "
                                        + Listing.many(it),
                                "upgrade weaved there"));
    }

    private static Optional<Finding> ended(Membership own) {
        if (InterimIdentity.isInUse(own)) {
            return Optional.of(
                    Finding.fail(
                            Reasons.MEMBERSHIP_ENDED,
                            own.identity().certificate().name().toString(),
                            "this host has only the interim key of an unfinished `weave join`",
                            "repeat `weave join` here"));
        }
        return MemberNames.self(own)
                .filter(self -> !self.isLive())
                .map(self ->
                        Finding.fail(
                                Reasons.MEMBERSHIP_ENDED,
                                self.name().toString(),
                                why(own, self),
                                self.status() == Member.Status.DISPLACED
                                        ? "give this host a unique peer name, or revoke the other"
                                                + " key on an administrator"
                                        : JOIN_AGAIN));
    }

    private static String why(Membership own, Member self) {
        return switch (self.status()) {
            case VOID ->
                    "this host's certificate is void, because its issuer was revoked or demoted";
            case LEFT -> "this host has left the network";
            case EXPIRED -> "this host is ephemeral, and was absent for too long";
            case DISPLACED -> "another key has an earlier certificate for this host's peer name";
            default ->
                    "this host was revoked by "
                            + MemberNames.nickNameOf(own, self.revokedBy().orElseThrow());
        };
    }

    private static Finding refused(
            Membership own, MeshMembership.Rejection rejection, boolean isAdmitted) {
        String subject = own.identity().certificate().name().toString();
        String message = rejection.host() + " refuses this host: " + rejection.reason().text();
        String remedy =
                (rejection.reason() == Refusal.KEY_REVOKED
                                        || rejection.reason() == Refusal.HOST_EXPIRED
                                ? ""
                                : "see `weave members --all` on an administrator; ")
                        + JOIN_AGAIN;
        return isAdmitted
                ? Finding.warn(Reasons.MEMBERSHIP_REFUSED, subject, message, remedy)
                : Finding.fail(Reasons.MEMBERSHIP_REFUSED, subject, message, remedy);
    }

    private static Finding foreign(MeshMembership.Neighbour neighbour) {
        return Finding.warn(
                Reasons.PEER_OF_ANOTHER_NETWORK,
                neighbour.name().toString(),
                neighbour.nickName()
                        + " is a member of another network, and stays connected only by the"
                        + " password or the transition",
                "keep one network: run `weave invite` on its administrator, and `weave join"
                        + " --replace` on the hosts of the other");
    }
}
