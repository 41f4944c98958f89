package weave.tools.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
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
            assertEquals(web, MemberNames.find(network.roster(), text));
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
        assertEquals(second, MemberNames.find(network.roster(), "web"));
        assertEquals(
                List.of("member 02:00:00:00:00:02(web) was revoked by founder"),
                RosterChanges.between(before, network.roster()));
    }

    private static String refusal(TestNetwork network, String text) {
        return assertThrows(RefusalException.class, () -> MemberNames.find(network.roster(), text))
                .getMessage();
    }
}
