package weave.tools.datapath;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import weave.kernel.vxlan.device.BridgeBypass;
import weave.kernel.vxlan.device.BypassMode;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Register;
import weave.testkit.Privileged;

/**
 * A start writes the filter verdict to the enforcer, which calls the bypass with its lock held. So
 * those calls must not wait for a start.
 */
@Privileged
class OnDemandBypassTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> starting = new CompletableFuture<>();
    private final CompletableFuture<Void> enforcerIsFree = new CompletableFuture<>();
    private final OnDemandBypass bypass = new OnDemandBypass(this::start, 1);
    private final BpfProgram guard =
            BpfProgram.load(
                    "guard",
                    BpfConstants.BPF_PROG_TYPE_SCHED_CLS,
                    new BpfAssembler().mov(Register.R0, 0).exit().assemble());

    private WatchedBypass start(BypassState state) {
        starting.complete(null);
        enforcerIsFree.join();
        return new WatchedBypass(Optional.of(new Programs()), Optional.empty(), "", state);
    }

    @AfterEach
    void close() {
        guard.close();
    }

    private void duringStart(Runnable enforcer) throws InterruptedException {
        Thread waker = Thread.ofPlatform().daemon().start(bypass::wake);
        starting.join();
        try {
            assertTimeoutPreemptively(SOON, enforcer::run);
        } finally {
            enforcerIsFree.complete(null);
        }
        waker.join();
    }

    @Test
    void shouldUseTheGuardWhenItIsSetDuringAStart() throws InterruptedException {
        duringStart(() -> {
            bypass.guardBy(guard);
            bypass.guardsChanged();
        });

        assertEquals(List.of("guard " + guard.fd(), "inspect"), calls);
    }

    @Test
    void shouldNotUseTheGuardWhenItIsRemovedDuringAStart() throws InterruptedException {
        bypass.guardBy(guard);

        duringStart(bypass::removeGuard);

        assertEquals(List.of("inspect"), calls);
    }

    private final class Programs implements BridgeBypass {
        @Override
        public void bypass(BypassMode mode) {}

        @Override
        public boolean lookForGuests() {
            return false;
        }

        @Override
        public void guardBy(BpfProgram program) {
            calls.add("guard " + program.fd());
        }

        @Override
        public void removeGuard() {
            calls.add("no guard");
        }

        @Override
        public void guardsChanged() {
            calls.add("inspect");
        }
    }
}
