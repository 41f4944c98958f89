package weave.gossip.ipam;

import java.util.Optional;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.membership.Member;

/** The network's members, as far as addresses depend on them. Empty on a host that is no member. */
final class MemberView {
    private final IpamMesh mesh;

    MemberView(IpamMesh mesh) {
        this.mesh = mesh;
    }

    boolean isMember() {
        return mesh.membership().isPresent();
    }

    /** Whether this host has joined its network with a token, and not founded it. */
    boolean hasJoined() {
        return mesh.membership()
                .filter(own -> !own.identity().credential().path().isEmpty())
                .isPresent();
    }

    /** The live members, this host included. */
    Stream<Member> live() {
        return mesh.membership().stream()
                .flatMap(own -> own.roster().members().stream())
                .filter(Member::isLive);
    }

    /** A member's current nickname, if that is known to differ from the certified one. */
    Optional<String> newNicknameOf(PeerName name) {
        return lastWith(name)
                .flatMap(it ->
                        mesh.membership()
                                .map(own -> own.renamed(it).nickName())
                                .filter(now -> !now.equals(it.nickName())));
    }

    /** The live member with a name, or else the last one that had it. */
    Optional<Member> lastWith(PeerName name) {
        return holderOf(name)
                .or(() ->
                        mesh.membership().stream()
                                .flatMap(own -> own.roster().members().reversed().stream())
                                .filter(it -> it.name().equals(name))
                                .findFirst());
    }

    Optional<Member> holderOf(PeerName name) {
        return mesh.membership().flatMap(own -> own.roster().holderOf(name));
    }
}
