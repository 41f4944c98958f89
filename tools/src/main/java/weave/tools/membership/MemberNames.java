package weave.tools.membership;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.Member;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Membership;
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
     * Finds the member with a current nickname, peer name or key prefix. Keys that are still in use
     * take precedence, and of the others the latest.
     *
     * @return it under its current nickname
     * @throws RefusalException unless there is exactly one, and no other was certified by that name
     */
    static Member find(Membership own, String text) {
        List<Member> all =
                own.roster().members().stream()
                        .filter(it ->
                                matches(own.renamed(it), text)
                                        || it.nickName().equalsIgnoreCase(text))
                        .toList();
        List<Member> current = all.stream().filter(it -> !hasEnded(it)).toList();
        List<Member> found =
                current.isEmpty() ? all.reversed().stream().limit(1).toList() : current;
        if (found.isEmpty()) {
            String shown = text.contains(JoinToken.PREFIX) ? "a token" : TerminalText.oneLine(text);
            throw new RefusalException(
                    Response.NOT_FOUND, "no member is named '" + shown + "'; see `weave members`");
        }
        Member first = own.renamed(found.getFirst());
        // Repeating a revocation must not hit the host that once had the name.
        if (found.size() > 1 || !matches(first, text)) {
            throw EnrolmentChecks.conflict(
                    (found.size() > 1
                                    ? "'%s' is ambiguous; give one of these keys: %s"
                                    : "no member is named '%s' any more; give its key or its new"
                                            + " name: %s")
                            .formatted(
                                    text,
                                    found.stream()
                                            .map(it -> describe(own, it))
                                            .collect(Collectors.joining(", "))));
        }
        return first;
    }

    private static boolean hasEnded(Member member) {
        return switch (member.status()) {
            case REVOKED, LEFT, EXPIRED -> true;
            case ADMINISTRATOR, MEMBER, VOID, DISPLACED -> false;
        };
    }

    private static String describe(Membership own, Member certified) {
        Member now = own.renamed(certified);
        String before = now.equals(certified) ? "" : " (joined as " + certified.nickName() + ")";
        return now.key().abbreviated() + " " + now.label() + before;
    }

    private static boolean matches(Member member, String text) {
        return member.nickName().equalsIgnoreCase(text)
                || member.label().equals(text)
                || (PlainText.isMac(text) && PlainText.peerName(text).equals(member.name()))
                || (text.length() >= KEY_PREFIX_MIN
                        && member.key().toString().startsWith(text.toLowerCase(Locale.ROOT)));
    }

    /** The current nickname. The key's abbreviation stands in for an unknown or empty one. */
    static String nickNameOf(Membership own, MemberKey key) {
        return own.roster()
                .member(key)
                .map(it -> own.renamed(it).nickName())
                .filter(name -> !name.isEmpty())
                .orElseGet(key::abbreviated);
    }

    static List<String> nickNamesOf(Membership own, Stream<Member> members) {
        return members.map(it -> nickNameOf(own, it.key())).toList();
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
