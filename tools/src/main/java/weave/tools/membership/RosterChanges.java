package weave.tools.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.gossip.membership.Roster;
import weave.tools.support.TerminalText;

/** Describes the difference between two rosters, for the log. */
final class RosterChanges {
    /** A new member receives all earlier records at once. */
    private static final int LINES_MAX = 20;

    private RosterChanges() {}

    static List<String> between(Roster before, Membership own) {
        List<String> lines = new ArrayList<>();
        for (Member member : own.roster().members()) {
            Optional<Member.Status> earlier = before.member(member.key()).map(Member::status);
            if (!earlier.equals(Optional.of(member.status()))) {
                String event = event(own, member, earlier.isEmpty());
                lines.add(
                        TerminalText.oneLine(
                                "member " + own.renamed(member).label() + " " + event));
            }
        }
        return lines.size() <= LINES_MAX
                ? lines
                : List.of(lines.size() + " members have changed; see weave members --records");
    }

    private static String event(Membership own, Member member, boolean isNew) {
        if (isNew && member.isLive()) {
            return "has joined as %s, invited by %s"
                    .formatted(
                            MemberNames.roleOf(member),
                            MemberNames.nickNameOf(own, member.invitedBy()));
        }
        return switch (member.status()) {
            case ADMINISTRATOR -> "is an administrator now";
            case MEMBER -> "is an ordinary member now";
            case REVOKED ->
                    "was revoked by "
                            + MemberNames.nickNameOf(own, member.revokedBy().orElseThrow());
            case LEFT -> "has left";
            case EXPIRED -> "was absent for too long, and is no member any more";
            case VOID -> "has lost its certificate, whose issuer was revoked or demoted";
            case DISPLACED -> "is displaced by another key with its peer name";
        };
    }
}
