package weave.tools.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.mesh.KeyringStatus;
import weave.gossip.mesh.KeyringStatus.Neighbour;

class PasswordPageTest {
    @Test
    void shouldNameThePeersThatNeedAPasswordWhenTheyKnowNoOther() {
        List<String> both = List.of("line 1", "line 2");
        List<Neighbour> peers =
                List.of(
                        new Neighbour(new PeerName(4), "open\n", List.of(), false, false),
                        new Neighbour(new PeerName(2), "current", both, true, true),
                        new Neighbour(new PeerName(3), "older", List.of("line 1"), false, false));

        assertEquals(
                """
                PASSWORD  KNOWN BY      NEEDED BY
                line 1    2 of 3 peers  older
                line 2    1 of 3 peers  -

                PEER                        KEY EXCHANGE       PASSWORDS
                00:00:00:00:00:02(current)  x25519+ml-kem-768  line 1, line 2
                00:00:00:00:00:03(older)    x25519             line 1 (changes by restart only)
                00:00:00:00:00:04(open?)    unencrypted        -

                Encryption transition: peers without a password are accepted.
                Peers without a connection to this host: 2. Run this command there too.
                """,
                PasswordPage.of(new KeyringStatus(both, true, peers, 2), Optional.empty()));
    }

    @Test
    void shouldSaySoWhenThereIsNoPassword() {
        assertEquals(
                "No password: traffic between hosts is not encrypted.\n",
                PasswordPage.of(
                        new KeyringStatus(List.of(), false, List.of(), 0), Optional.empty()));
    }

    @Test
    void shouldShowThatNoPasswordIsNeededWhenThePeerIsAMember() {
        PeerName two = new PeerName(2);
        List<String> labels = List.of("line 1");
        List<Neighbour> peers =
                List.of(
                        new Neighbour(two, "member", labels, true, true),
                        new Neighbour(new PeerName(3), "other", labels, true, true));

        assertEquals(
                """
                PASSWORD  KNOWN BY      NEEDED BY
                line 1    2 of 2 peers  other

                PEER                       KEY EXCHANGE       PASSWORDS
                00:00:00:00:00:02(member)  x25519+ml-kem-768  line 1 (member)
                00:00:00:00:00:03(other)   x25519+ml-kem-768  line 1
                """,
                PasswordPage.of(
                        new KeyringStatus(labels, false, peers, 0), Optional.of(Set.of(two))));
    }
}
