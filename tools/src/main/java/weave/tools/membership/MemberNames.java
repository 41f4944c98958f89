package weave.tools.membership;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.Member;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Membership;
import weave.gossip.membership.Roster;
import weave.gossip.text.PlainText;
import weave.tools.support.TerminalText;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Response;

/** Translates between members and the names that operators use for them. */
final class MemberNames {
    /** A shorter prefix could match by accident when a nickname is mistyped. */
    private static final int KEY_PREFIX_MIN = 6;

    private MemberNames() {}

    /**
     * Finds the member with a nickname, peer name or key prefix. Keys that are not revoked take
     * precedence, and of revoked ones the latest.
     *
     * @throws RefusalException unless there is exactly one
     */
    static Member find(Roster roster, String text) {
        List<Member> all = roster.members().stream().filter(it -> matches(it, text)).toList();
        List<Member> current = all.stream().filter(it -> !roster.isRevoked(it.key())).toList();
        List<Member> found =
                current.isEmpty() ? all.reversed().stream().limit(1).toList() : current;
        if (found.isEmpty()) {
            String shown = text.contains(JoinToken.PREFIX) ? "a token" : TerminalText.oneLine(text);
            throw new RefusalException(
                    Response.NOT_FOUND, "no member is named '" + shown + "'; see `weave members`");
        }
        if (found.size() > 1) {
            throw EnrolmentChecks.conflict(
                    "'%s' is ambiguous; give one of these keys: %s"
                            .formatted(
                                    text,
                                    found.stream()
                                            .map(it -> it.key().abbreviated() + " " + it.label())
                                            .collect(Collectors.joining(", "))));
        }
        return found.getFirst();
    }

    private static boolean matches(Member member, String text) {
        return member.nickName().equalsIgnoreCase(text)
                || member.label().equals(text)
                || (PlainText.isMac(text) && PlainText.peerName(text).equals(member.name()))
                || (text.length() >= KEY_PREFIX_MIN
                        && member.key().toString().startsWith(text.toLowerCase(Locale.ROOT)));
    }

    /** The key's abbreviation stands in for an unknown or empty nickname. */
    static String nickNameOf(Roster roster, MemberKey key) {
        return roster.member(key)
                .map(Member::nickName)
                .filter(name -> !name.isEmpty())
                .orElseGet(key::abbreviated);
    }

    /** Empty until a new member has received the log. */
    static Optional<Member> self(Membership own) {
        return own.roster().member(own.identity().key().publicKey());
    }

    static boolean isSelf(Membership own, Member member) {
        return member.key().equals(own.identity().key().publicKey());
    }

    /** This host's role. Its certificate stands in until the log has arrived. */
    static String ownRole(Membership own) {
        return self(own)
                .map(MemberNames::roleOf)
                .orElse(
                        own.identity().certificate().isAdministrator()
                                ? "administrator"
                                : "member");
    }

    /** Such as {@code administrator} or {@code revoked}. */
    static String roleOf(Member member) {
        return member.status().name().toLowerCase(Locale.ROOT);
    }
}
