package weave.gossip.ipam;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class UnattendedQuarantineTest {
    private static final long LATER = UnattendedQuarantine.LOOK_BACK_NANOS + 1;

    private boolean isAnyUnattended;
    private long nowNanos;
    private byte[] saved = {};
    private UnattendedQuarantine quarantine = start();

    private UnattendedQuarantine start() {
        return new UnattendedQuarantine(
                () -> isAnyUnattended, () -> nowNanos, saved, value -> saved = value);
    }

    private void setUnattended(boolean isAny) {
        isAnyUnattended = isAny;
        quarantine.update();
    }

    private static List<AddressRange> address(long number) {
        return List.of(AddressRange.of(number));
    }

    @Test
    void shouldHoldNothingWhenNoPeerIsUnattended() {
        quarantine.freed(address(1));
        assertEquals(List.of(), quarantine.addresses());
        assertEquals(0, saved.length);
    }

    @Test
    void shouldHoldRecentAndLaterAddressesWhenAPeerIsFoundUnattended() {
        quarantine.freed(address(1));
        nowNanos += LATER;
        quarantine.freed(address(3));
        setUnattended(true);
        nowNanos += LATER;
        quarantine.freed(address(4));
        assertEquals(List.of(new AddressRange(3, 5)), quarantine.addresses());

        setUnattended(false);
        assertEquals(List.of(), quarantine.addresses());
        assertEquals(0, saved.length);
    }

    @Test
    void shouldKeepHoldingWhenTheDaemonRestarts() {
        setUnattended(true);
        quarantine.freed(address(7));
        isAnyUnattended = false;
        quarantine = start();
        assertEquals(address(7), quarantine.addresses());

        setUnattended(true);
        nowNanos += LATER;
        assertEquals(address(7), quarantine.addresses());
    }

    @Test
    void shouldAllocateAQuarantinedAddressWhenNoOtherIsFree() {
        AddressRange all = new AddressRange(1, 3);
        Space space = new Space();
        space.add(List.of(all));
        space.withhold(List.of(), List.of(), address(1));
        assertEquals(OptionalLong.of(2), space.allocate(all));
        assertEquals(OptionalLong.of(1), space.allocate(all));
    }
}
