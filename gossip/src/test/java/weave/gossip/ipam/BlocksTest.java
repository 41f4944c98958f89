package weave.gossip.ipam;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.peer.PeerName;
import weave.testkit.Seed;

/** The blocks that members get, also from a donor that only knows how to give half. */
class BlocksTest {
    private static final PeerName DONOR = new PeerName(1);
    private static final PeerName ASKER = new PeerName(2);

    @ParameterizedTest
    @CsvSource({"10.32.0.0/12, 256", "10.32.0.0/20, 64", "10.32.0.0/24, 8"})
    void shouldGetOneAlignedBlockWhenAnOlderDonorIsAskedForAWindow(String cidr, long size) {
        Random random = new Random(Seed.next(BlocksTest.class));
        AddressRange range = Cidr.parse(cidr).range();
        Blocks blocks = new Blocks(Ring.divided(range, DONOR, List.of(DONOR)), range);
        Space donor = new Space();
        donor.add(List.of(range));
        for (int i = 0; i < 10; i++) {
            donor.claim(random.nextLong(range.start(), range.end()));
            AddressRange window = blocks.window(AddressSet.of(donor.free()), random).orElseThrow();
            AddressRange given = donor.donate(window);
            assertEquals(size, given.size());
            assertEquals(0, given.start() % size);
        }
    }

    @Test
    void shouldGrantAReclaimedBlockWhenAHigherOneHasNoTokens() {
        AddressRange range = Cidr.parse("10.32.0.0/12").range();
        AddressRange reclaimed = Cidr.parse("10.33.0.0/24").range();
        Ring ring =
                Ring.divided(range, DONOR, List.of(DONOR))
                        .grant(reclaimed, ASKER)
                        .transfer(ASKER, DONOR);
        assertEquals(
                Optional.of(reclaimed),
                new Blocks(ring, range).choose(AddressSet.of(List.of(range))));
    }
}
