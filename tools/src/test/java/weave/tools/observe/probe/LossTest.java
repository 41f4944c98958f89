package weave.tools.observe.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.tools.observe.probe.PacketKind.ADVERTISEMENT;
import static weave.tools.observe.probe.PacketKind.REQUEST;
import static weave.tools.observe.probe.PacketKind.SOLICITATION;

import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.tools.observe.probe.Loss.Place;

/** Timings of the source's neighbour cache that a test with real hosts cannot choose. */
class LossTest {
    private static final Destination REMOTE =
            new Destination.Remote("peer", "two", Optional.empty(), _ -> Optional.empty());
    private static final Set<PacketKind> LOOKUP = Set.of(SOLICITATION, ADVERTISEMENT);
    private static final Set<PacketKind> ALL = Set.of(REQUEST, SOLICITATION, ADVERTISEMENT);
    private static final Set<PacketKind> UNANSWERED = Set.of(REQUEST, SOLICITATION);

    private static Loss locate(
            Set<PacketKind> source, Set<PacketKind> otherHost, Set<PacketKind> container) {
        Observation seen = new Observation(otherHost, container, false);
        return Loss.locate(REMOTE, source, ALL, Optional.of(seen), Set.of());
    }

    @Test
    void shouldFollowTheLookupWhenTheEntryExpiresBeforeTheOtherHostWatches() {
        assertEquals(new Loss(ADVERTISEMENT, Place.THIS_HOST), locate(UNANSWERED, LOOKUP, LOOKUP));
    }

    @Test
    void shouldFollowTheLookupWhenTheLastRequestPassesBeforeTheContainerIsWatched() {
        assertEquals(new Loss(ADVERTISEMENT, Place.THIS_HOST), locate(UNANSWERED, ALL, LOOKUP));
    }

    @Test
    void shouldFollowTheRequestWhenTheLookupIsAnswered() {
        assertEquals(new Loss(REQUEST, Place.OTHER_HOST), locate(ALL, ALL, LOOKUP));
    }

    @Test
    void shouldFollowTheRequestWhenNothingReachesTheContainer() {
        assertEquals(new Loss(REQUEST, Place.OTHER_HOST), locate(UNANSWERED, UNANSWERED, Set.of()));
    }
}
