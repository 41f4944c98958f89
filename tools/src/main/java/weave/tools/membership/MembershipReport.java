package weave.tools.membership;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.tools.daemon.report.FindingLines;
import weave.tools.daemon.report.ReportSection;
import weave.tools.support.Plural;

/**
 * The report's section on membership; absent on a host that is no member.
 *
 * @param network the abbreviated fingerprint
 * @param role this host's
 * @param members the admitted hosts, administrators included
 * @param reachable those of them that are in the mesh now
 * @param former the keys that are revoked, void or displaced
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record MembershipReport(
        String network,
        String role,
        int members,
        int reachable,
        int administrators,
        int former,
        int logBytes)
        implements ReportSection {
    static MembershipReport of(Membership own, LastSeen seen) {
        List<Member> all = own.roster().members();
        List<Member> live = all.stream().filter(Member::isLive).toList();
        return new MembershipReport(
                own.identity().network().abbreviated(),
                MemberNames.ownRole(own),
                live.size(),
                (int) live.stream().filter(it -> seen.isReachable(it.name())).count(),
                own.roster().administrators().size(),
                all.size() - live.size(),
                own.logBytes());
    }

    @Override
    public String key() {
        return "Membership";
    }

    @Override
    public String overview(FindingLines findings) {
        return "\n        Service: membership\n        Network: %s\n           Role: %s\n"
                        .formatted(network, role)
                + "        Members: %s (%s reachable, %s)\n"
                        .formatted(
                                members, reachable, Plural.count(administrators, "administrator"));
    }
}
