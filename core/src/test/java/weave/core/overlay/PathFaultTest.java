package weave.core.overlay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import weave.core.overlay.PathFault.Kind;

class PathFaultTest {
    private static final long SETTLED_NANOS = 5_000_000_000L;

    private static Kind kind(SwitchFixture fixture) {
        return fixture.overlaySwitch.status().fault().kind();
    }

    @Test
    void shouldNameTheDirectionWhenDatagramsAreBlocked() throws Exception {
        SwitchFixture fixture = SwitchFixture.of("fastdp", "sleeve");
        fixture.overlays.forEach(overlay -> overlay.hears = false);
        fixture.overlaySwitch.confirm();
        assertEquals(Kind.NONE, kind(fixture));
        fixture.nowNanos += SETTLED_NANOS;
        assertEquals(Kind.BLOCKED_BOTH_WAYS, kind(fixture));
        fixture.overlays.getLast().hears = true;
        assertEquals(Kind.BLOCKED_OUTBOUND, kind(fixture));
        fixture.overlay(1).established();
        fixture.overlays.getLast().hears = false;
        assertEquals(Kind.BLOCKED_INBOUND, kind(fixture));
    }

    @Test
    void shouldTellSilenceFromASmallMtuWhenThePreferredOverlayDoesNotWork() throws Exception {
        SwitchFixture fixture = SwitchFixture.of("fastdp", "sleeve");
        fixture.overlays.getFirst().underlayMtuNeeded = 1426;
        fixture.overlaySwitch.confirm();
        fixture.overlay(1).established();
        assertEquals(Kind.NONE, kind(fixture));
        fixture.nowNanos += SETTLED_NANOS;
        assertEquals(Kind.PREFERRED_OVERLAY_SILENT, kind(fixture));
        fixture.overlay(0).established();
        assertEquals(Kind.NONE, kind(fixture));
        fixture.overlay(0).unhealthy("any text");
        assertEquals(Kind.PREFERRED_OVERLAY_SILENT, kind(fixture));
        fixture.overlays.getLast().underlayMtu = 1400;
        assertEquals(
                new PathFault(Kind.MTU_TOO_SMALL, 1316), fixture.overlaySwitch.status().fault());
    }

    @Test
    void shouldBlameNoPathWhenThePreferredOverlayIsDead() throws Exception {
        SwitchFixture fixture =
                new SwitchFixture(
                        List.of(new FakeOverlay("fastdp", "no ESP"), new FakeOverlay("sleeve")));
        fixture.overlaySwitch.confirm();
        fixture.overlay(1).established();
        fixture.nowNanos += SETTLED_NANOS;
        assertEquals(Kind.NONE, kind(fixture));
    }
}
