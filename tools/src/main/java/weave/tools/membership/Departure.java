package weave.tools.membership;

import java.util.List;
import java.util.Optional;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;

/** What a reset of this host means for its network. */
public final class Departure {
    private Departure() {}

    /** Present if the reset leaves other members without an administrator. */
    public static Optional<String> warning(Membership own) {
        long others = others(own);
        return Optional.of(
                        "this host is the network's only administrator, and the reset deletes its"
                                + " key: the "
                                + (others == 1 ? "other member" : others + " other members")
                                + " could never invite or revoke a host again. Run `weave members"
                                + " promote HOST` first; afterwards only `weave invite"
                                + " --new-network` helps")
                .filter(_ -> others > 0 && isOnlyAdministrator(own));
    }

    /**
     * Whether the network still counts this host as a member, and should learn that it leaves. The
     * only administrator does not say so, because a backup of its key must keep working.
     */
    public static boolean isDue(Membership own) {
        return MemberNames.self(own).map(Member::isLive).orElse(true) && !isOnlyAdministrator(own);
    }

    /** The line for a departure that no member has taken. */
    public static String unannounced(Membership own) {
        return "no member has learned that this host leaves; unless it joins again, run `weave"
                + " revoke "
                + own.identity().certificate().name()
                + "` on an administrator";
    }

    private static long others(Membership own) {
        return own.roster().members().stream()
                .filter(it -> it.isLive() && !MemberNames.isSelf(own, it))
                .count();
    }

    private static boolean isOnlyAdministrator(Membership own) {
        List<Member> all = own.roster().administrators();
        return all.size() == 1 && MemberNames.isSelf(own, all.getFirst());
    }
}
