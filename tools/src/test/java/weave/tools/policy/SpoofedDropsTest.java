package weave.tools.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.core.policy.Remote;
import weave.core.policy.Workload;
import weave.tools.daemon.findings.Finding;

class SpoofedDropsTest {
    private static final Workload WEB = Texts.workload("shop", "web", "10.32.0.1");
    private static final Workload OTHER = Texts.workload("shop", "other", "10.32.0.2");
    private static final int TAP = 9;

    private long now;
    private final SpoofedDrops drops =
            new SpoofedDrops(() -> now, port -> Optional.of("vnet0").filter(_ -> port == TAP));

    private String add(Workload owner, long packets) {
        Remote claimed = new Remote(owner.addresses().getFirst(), Optional.of(owner));
        return drops.add(7, Optional.of(OTHER), claimed, packets);
    }

    @Test
    void shouldNameTheOwnerWhenTheAddressIsAnothers() {
        assertEquals(
                "blocked 3 packets from shop/other with the foreign source 10.32.0.1 of shop/web,"
                        + " by source verification; a router needs --source-exempt",
                add(WEB, 3));
        assertTrue(add(OTHER, 1).contains("1 packet from shop/other with a foreign MAC"));
    }

    @Test
    void shouldNameThePortWhenItsGuestIsUnknown() {
        Remote claimed = new Remote(WEB.addresses().getFirst(), Optional.of(WEB));
        assertTrue(drops.add(TAP, Optional.empty(), claimed, 1).contains(" from port vnet0 with "));
        assertTrue(drops.findings().getFirst().remedy().contains("--source-exempt=port:vnet0;"));
    }

    @Test
    void shouldWithdrawTheFindingWhenTheDropsHaveStopped() {
        add(WEB, 3);
        add(WEB, 2);
        assertEquals(
                List.of("shop/other"), drops.findings().stream().map(Finding::subject).toList());
        now += Duration.ofMinutes(11).toNanos();
        assertEquals(List.of(), drops.findings());
        assertEquals(5, drops.total());
    }
}
