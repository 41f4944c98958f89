package weave.tools.membership;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MeshMembership.Neighbour;
import weave.gossip.membership.Openness;
import weave.gossip.membership.Roster;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.topology.Peer;

/**
 * The output of {@code weave members}.
 *
 * @param network the fingerprint
 * @param otherPeers those in the mesh that are not known to be members
 * @param notes advice, a line each
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
record MemberList(
        String network, List<Row> members, List<OtherPeer> otherPeers, List<String> notes) {
    /** As long as {@code MemberKey.abbreviated}. */
    private static final int ABBREVIATION = 16;

    /**
     * @param key the public one
     * @param invitedBy a nickname; empty for the founder
     * @param revokedBy a nickname, or empty
     * @param joined by the issuer's clock
     * @param isEphemeral whether its membership ends after an absence
     * @param openBy how it admits hosts without a certificate: {@code transition}, {@code password}
     * @param lastSeen by this host; {@code null} if that is unknown
     */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    record Row(
            String nickName,
            String name,
            String key,
            String role,
            String invitedBy,
            String revokedBy,
            Instant joined,
            boolean self,
            boolean reachable,
            Instant lastSeen,
            List<String> groups,
            boolean isEphemeral,
            List<String> openBy) {}

    /**
     * @param admission what lets it into the mesh
     */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    record OtherPeer(String nickName, String name, String admission) {}

    /** On the control loop. */
    static MemberList of(Membership own, MeshRouter mesh, LastSeen seen, boolean withFormer) {
        Roster roster = own.roster();
        List<Row> rows =
                roster.members().stream()
                        .filter(it -> withFormer || it.isLive() || MemberNames.isSelf(own, it))
                        .map(it -> row(own, mesh, own.renamed(it), seen))
                        .toList();
        List<OtherPeer> others = otherPeers(roster, mesh, seen);
        List<String> notes = new ArrayList<>();
        OpenHosts open = OpenHosts.of(own, mesh);
        notes.addAll(open.notes());
        long live = roster.members().stream().filter(Member::isLive).count();
        if (MemberNames.self(own).isEmpty()) {
            notes.add("This host has not received the network's records yet.");
        } else if (others.isEmpty() && live > 1) {
            String all = "Every peer in the mesh is a member. Unless one is offline, remove ";
            if (!open.byPassword().isEmpty()) {
                notes.add(all + "the password.");
            }
            if (!open.byTransition().isEmpty()) {
                notes.add(all + "--encryption-transition.");
            }
        }
        List<Member> administrators = roster.administrators();
        if (mesh.membership().rejection().isPresent()
                || MemberNames.self(own).filter(it -> !it.isLive()).isPresent()) {
            notes.add("The other members refuse this host: see weave check");
        } else if (live > 1
                && administrators.stream().noneMatch(it -> seen.isReachable(it.name()))) {
            notes.add(
                    "No administrator is reachable. If all are lost, see --new-network in: weave"
                            + " invite --help");
        } else if (live > 1 && administrators.size() == 1) {
            notes.add("There is only one administrator. Add one with: weave members promote HOST");
        }
        if (rows.size() < roster.members().size()) {
            notes.add("Former members are not shown: see weave members --all");
        }
        return new MemberList(own.identity().network().toString(), rows, others, notes);
    }

    private static Row row(Membership own, MeshRouter mesh, Member member, LastSeen seen) {
        Openness open = member.isLive() ? OpenHosts.opennessOf(own, mesh, member) : Openness.CLOSED;
        // A former member's name may be in use with another key.
        boolean isSucceeded =
                own.roster().holderOf(member.name()).isPresent() || seen.isReachable(member.name());
        Optional<Instant> lastSeen =
                seen.of(member.name()).filter(_ -> member.isLive() || !isSucceeded);
        return new Row(
                member.nickName(),
                member.name().toString(),
                member.key().toString(),
                MemberNames.roleOf(member),
                member.invitedBy().equals(member.key())
                        ? ""
                        : MemberNames.nickNameOf(own, member.invitedBy()),
                member.revokedBy()
                        .filter(_ -> member.status() == Member.Status.REVOKED)
                        .map(key -> MemberNames.nickNameOf(own, key))
                        .orElse(""),
                member.certificate().time(),
                MemberNames.isSelf(own, member),
                member.isLive() && seen.isReachable(member.name()),
                lastSeen.map(time -> time.truncatedTo(ChronoUnit.SECONDS)).orElse(null),
                member.groups(),
                member.isEphemeral(),
                Stream.of(
                                open.byTransition() ? "transition" : "",
                                open.byPassword() ? "password" : "")
                        .filter(it -> !it.isEmpty())
                        .toList());
    }

    private static List<OtherPeer> otherPeers(Roster roster, MeshRouter mesh, LastSeen seen) {
        Map<PeerName, Neighbour> neighbours =
                mesh.membership().neighbours().stream()
                        .collect(Collectors.toMap(Neighbour::name, it -> it));
        List<OtherPeer> others = new ArrayList<>();
        for (Peer peer : mesh.peers().all()) {
            PeerName name = peer.name();
            Neighbour neighbour = neighbours.get(name);
            boolean isListed =
                    neighbour == null
                            ? roster.holderOf(name).isPresent() || !seen.isReachable(name)
                            : neighbour.key().flatMap(roster::member).isPresent();
            if (!isListed && !name.equals(mesh.name())) {
                String admission =
                        neighbour == null ? "through another peer" : admission(neighbour);
                others.add(new OtherPeer(peer.nickName(), name.toString(), admission));
            }
        }
        others.sort(Comparator.comparing(OtherPeer::nickName).thenComparing(OtherPeer::name));
        return others;
    }

    private static String admission(Neighbour neighbour) {
        if (neighbour.key().isPresent()) {
            return "certificate; its record has not arrived";
        }
        String way = neighbour.isEncrypted() ? "password" : "unencrypted";
        return neighbour.isOfAnotherNetwork() ? way + "; member of another network" : way;
    }

    String text(Instant now) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("HOST", "PEER NAME", "KEY", "ROLE", "INVITED BY", "LAST SEEN", "GROUPS"));
        for (Row row : members) {
            rows.add(
                    List.of(
                            row.nickName,
                            row.name,
                            row.key.substring(0, ABBREVIATION),
                            role(row),
                            row.invitedBy.isEmpty() ? "-" : row.invitedBy,
                            lastSeen(row, now),
                            String.join(",", row.groups)));
        }
        StringBuilder text = new StringBuilder("Network ");
        text.append(network, 0, ABBREVIATION)
                .append("\n\n")
                .append(Listing.table(Listing.withoutEmptyColumns(rows)));
        if (!otherPeers.isEmpty()) {
            List<List<String>> others = new ArrayList<>();
            others.add(List.of("OTHER PEER", "PEER NAME", "ADMITTED"));
            otherPeers.forEach(it -> others.add(List.of(it.nickName, it.name, it.admission)));
            text.append('\n').append(Listing.table(others));
        }
        if (!notes.isEmpty()) {
            text.append('\n').append(String.join("\n", notes)).append('\n');
        }
        return text.toString();
    }

    private static String role(Row row) {
        if (!row.revokedBy.isEmpty()) {
            return "revoked by " + row.revokedBy;
        }
        return row.isEphemeral && row.role.equals("member") ? "ephemeral" : row.role;
    }

    private static String lastSeen(Row row, Instant now) {
        if (row.self || row.reachable) {
            return row.self ? "this host" : "now";
        }
        return row.lastSeen == null
                ? "-"
                : Listing.rough(Duration.between(row.lastSeen, now)) + " ago";
    }
}
