package weave.tools.policy.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.core.policy.Node;
import weave.tools.policy.Texts;

class NodePeersTest {
    private static final PeerName OWN = new PeerName(1);
    private static final PeerName FOREIGN = new PeerName(2);
    private static final Node LISTED = node("node1", "192.0.2.1");

    private static Node node(String name, String... addresses) {
        return new Node(
                name,
                Texts.addresses(addresses),
                List.of(),
                OptionalLong.empty(),
                List.of(),
                false);
    }

    private static Optional<PeerName> find(Map<PeerName, Node> peers) {
        return NodePeers.find("node1", List.of(LISTED), peers);
    }

    @Test
    void shouldChooseByAddressWhenAnotherClusterHasTheName() {
        Node namesake = node("node1", "198.51.100.1");
        assertEquals(Optional.of(OWN), find(Map.of(OWN, LISTED, FOREIGN, namesake)));
        assertEquals(
                Optional.of(OWN),
                find(Map.of(OWN, node("renamed", "192.0.2.1"), FOREIGN, namesake)));
        assertEquals(Optional.empty(), find(Map.of(FOREIGN, namesake)));
    }

    @Test
    void shouldChooseByNameOnlyWhenOnePeerWithoutAddressesHasIt() {
        assertEquals(Optional.of(OWN), find(Map.of(OWN, node("node1"), FOREIGN, node("node2"))));
        assertEquals(Optional.empty(), find(Map.of(OWN, node("node1"), FOREIGN, node("node1"))));
    }

    @Test
    void shouldChooseNoneWhenTwoPeersHaveTheNameAndTheAddress() {
        assertEquals(Optional.empty(), find(Map.of(OWN, LISTED, FOREIGN, LISTED)));
    }
}
