package weave.tools.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.membership.Member;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Roster;
import weave.tools.support.http.RefusalException;

class MemberNamesTest {
    @Test
    void shouldFindAMemberWhenNamedInAnyWay() throws MembershipException {
        TestNetwork network = new TestNetwork(1);
        Member web = network.admit("web");
        for (String text :
                List.of("WEB", "02-00-00-00-00-02", web.label(), web.key().abbreviated())) {
            assertEquals(web, MemberNames.find(network.founder, text));
        }
        assertTrue(refusal(network, web.key().toString().substring(0, 2)).contains("no member"));
        assertFalse(refusal(network, "weave1-secret").contains("secret"));
    }

    @Test
    void shouldListTheCandidatesWhenSeveralCurrentKeysMatch() throws MembershipException {
        TestNetwork network = new TestNetwork(1);
        Member first = network.admit("web");
        Member second = network.admit("web");
        String refusal = refusal(network, "web");
        assertTrue(refusal.contains(first.key().abbreviated()), refusal);
        assertTrue(refusal.contains(second.key().abbreviated()), refusal);

        Roster before = network.roster();
        network.founder.administration().revoke(first);
        assertEquals(second, MemberNames.find(network.founder, "web"));
        assertEquals(
                List.of("member 02:00:00:00:00:02(web) was revoked by founder"),
                RosterChanges.between(before, network.founder));
    }

    @Test
    void shouldRefuseANickNameWhenAnotherMemberWasCertifiedByIt() throws MembershipException {
        TestNetwork network = new TestNetwork(1);
        Member formerDb = network.admit("db");
        Member db = network.admit("new");
        Map<PeerName, String> now = Map.of(formerDb.name(), "old", db.name(), "db");
        network.founder.useNickNames(name -> Optional.ofNullable(now.get(name)));

        assertEquals(formerDb.renamed("old"), MemberNames.find(network.founder, "old"));
        assertTrue(refusal(network, "db").matches(".*ambiguous.*\\(old\\) \\(joined as db\\).*"));
        assertTrue(refusal(network, "new").contains(db.key().abbreviated()));
        network.founder.administration().revoke(db);
        assertTrue(refusal(network, "db").contains(formerDb.key().abbreviated()));
    }

    private static String refusal(TestNetwork network, String text) {
        return assertThrows(RefusalException.class, () -> MemberNames.find(network.founder, text))
                .getMessage();
    }
}
