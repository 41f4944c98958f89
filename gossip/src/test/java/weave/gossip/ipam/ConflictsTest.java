package weave.gossip.ipam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;

class ConflictsTest {
    private static final PeerName TELLER = new PeerName(2);
    private static final AddressRange RANGE = new AddressRange(16, 32);
    private static final Dispute DISPUTE = new Dispute(new PeerName(3), RANGE);

    private final Ring ring = Ring.empty(new AddressRange(0, 256), TELLER);
    private final Conflicts conflicts = new Conflicts();

    @Test
    void shouldBeNewsOnceUntilSomethingElseIsDisputed() {
        assertTrue(conflicts.noted(conflict(2, 100, DISPUTE), ring));
        assertFalse(conflicts.noted(conflict(2, 200, DISPUTE), ring));
        assertEquals(100, conflicts.all().getFirst().sinceSeconds(), "since it began");
        assertEquals(List.of(DISPUTE), conflicts.all().getFirst().disputes());
        assertTrue(conflicts.noted(conflict(2, 300), ring));
        assertEquals(List.of(), conflicts.all().getFirst().disputes());
        assertEquals(Optional.of(ring), conflicts.ringOf(TELLER));
    }

    @Test
    void shouldBeOverWhenTheTellerAgrees() {
        assertFalse(conflicts.settled(TELLER));
        conflicts.noted(conflict(2, 100, DISPUTE), ring);
        assertTrue(conflicts.settled(TELLER));
        assertEquals(List.of(), conflicts.all());
        assertEquals(Optional.empty(), conflicts.ringOf(TELLER));
    }

    @Test
    void shouldRememberTheGoneAsLongAsAddressesAreHeldBack() {
        conflicts.noted(conflict(2, 100, DISPUTE), ring);
        conflicts.noted(conflict(3, 100), ring);
        conflicts.noted(conflict(4, 100), ring);
        conflicts.forgetGone(peer -> !peer.equals(new PeerName(4)));
        assertEquals(
                List.of(TELLER, new PeerName(4)),
                conflicts.all().stream().map(Conflict::teller).toList());
        assertEquals(Optional.empty(), conflicts.ringOf(new PeerName(3)));
        assertEquals(Optional.of(ring), conflicts.ringOf(TELLER));
        conflicts.clear();
        assertEquals(List.of(), conflicts.all());
        assertEquals(Optional.empty(), conflicts.ringOf(TELLER));
    }

    @Test
    void shouldNoteOnlySoManyTellers() {
        for (int teller = 1; teller <= 4096; teller++) {
            assertTrue(conflicts.noted(conflict(teller, 100), ring));
        }
        assertFalse(conflicts.noted(conflict(5000, 100), ring));
        assertTrue(conflicts.noted(conflict(7, 100, DISPUTE), ring), "known already");
        assertEquals(4096, conflicts.all().size());
    }

    private static Conflict conflict(int teller, long since, Dispute... disputes) {
        return new Conflict(new PeerName(teller), "it says so", List.of(disputes), since);
    }
}
