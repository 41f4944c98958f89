package weave.tools.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import weave.gossip.ipam.Allocator;
import weave.linux.LinuxException;
import weave.tools.workload.BridgeInventory;

/**
 * Releases the addresses of interfaces that were found at the start and that no service has filed,
 * such as pods after the state was lost, when their ports disappear. It ends with the last of them.
 */
final class InventoryWatch implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.host");
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final BridgeInventory inventory;
    private final Allocator allocator;
    private final Executor loop;
    private final Thread thread =
            Thread.ofVirtual().name("weaved-inventory").unstarted(this::watch);

    InventoryWatch(BridgeInventory inventory, Allocator allocator, Executor loop) {
        this.inventory = inventory;
        this.allocator = allocator;
        this.loop = loop;
    }

    void start() {
        thread.start();
    }

    private void watch() {
        Set<String> holders = new HashSet<>(inventory.ports().keySet());
        try {
            while (!holders.isEmpty()) {
                Thread.sleep(INTERVAL);
                holders.retainAll(
                        CompletableFuture.supplyAsync(allocator::unfiledHolders, loop).get());
                release(holders);
            }
        } catch (InterruptedException | ExecutionException | RejectedExecutionException _) {
            // The daemon ends.
        }
    }

    private void release(Set<String> holders) {
        try {
            inventory
                    .gone(holders)
                    .forEach(gone -> loop.execute(() -> allocator.containerDestroyed(gone)));
        } catch (LinuxException refused) {
            LOG.log(Level.DEBUG, "cannot list the links; trying again: {0}", refused.getMessage());
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
