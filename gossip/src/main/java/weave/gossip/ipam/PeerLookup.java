package weave.gossip.ipam;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import weave.core.peer.PeerName;
import weave.gossip.membership.Member;

/** Finds the peer that an operator means on a member, where hosts may have been renamed. */
final class PeerLookup {
    private final Estate estate;

    PeerLookup(Estate estate) {
        this.estate = estate;
    }

    /**
     * The peer with a current nickname; empty if there is none.
     *
     * @throws IpamException if the nickname is also another peer's current or certified one
     */
    Optional<PeerName> find(String text) throws IpamException {
        Set<PeerName> known = estate.knownPeers();
        known.addAll(estate.nicknames().keySet());
        estate.members().live().forEach(it -> known.add(it.name()));
        Set<PeerName> matches = new TreeSet<>();
        known.stream().filter(it -> text.equalsIgnoreCase(nicknameOf(it))).forEach(matches::add);
        if (matches.isEmpty()) {
            return Optional.empty();
        }
        estate.members()
                .live()
                .filter(it -> text.equalsIgnoreCase(it.nickName()))
                .forEach(it -> matches.add(it.name()));
        if (matches.size() > 1) {
            List<String> labels =
                    matches.stream().map(it -> it + "(" + nicknameOf(it) + ")").toList();
            throw new IpamException(
                    "'%s' is or was the nickname of several hosts; give one of these peer names: %s"
                            .formatted(UsageMessage.printable(text), Phrases.list(labels)));
        }
        return matches.stream().findFirst();
    }

    /** A usage record is versioned, whereas any peer's ring may bring an old nickname back. */
    private String nicknameOf(PeerName peer) {
        if (peer.equals(estate.self())) {
            return estate.config().nickname();
        }
        return estate.others()
                .of(peer)
                .map(UsageRecord::nickname)
                .or(() -> estate.members().newNicknameOf(peer))
                .or(() -> Optional.ofNullable(estate.nicknames().get(peer)))
                .or(() -> estate.members().lastWith(peer).map(Member::nickName))
                .map(UsageMessage::printable)
                .orElse("");
    }
}
