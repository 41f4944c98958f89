package weave.gossip.mesh;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import weave.gossip.ipam.Allocator;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.HostInventory;
import weave.gossip.ipam.IpamProblem;

/** A host whose interfaces keep their addresses whatever happens to its daemon and its disk. */
final class SimulatedHost {
    final IpamHost daemon;

    /** The address of each container, and of the bridge. */
    final Map<String, Cidr> interfaces = new LinkedHashMap<>();

    private final Map<String, CompletableFuture<?>> pending = new HashMap<>();
    private final Consumer<Cidr> beforeConfiguring;
    private boolean hasBridge;
    private boolean hasState;

    /**
     * @param beforeConfiguring sees every address that is about to be put on an interface
     */
    SimulatedHost(IpamHost daemon, Consumer<Cidr> beforeConfiguring) {
        this.daemon = daemon;
        this.beforeConfiguring = beforeConfiguring;
    }

    Allocator allocator() {
        return daemon.allocator();
    }

    /** Starts the daemon, which files the running containers and misses the others. */
    void start(List<SimulatedHost> peers) {
        Map<String, List<Cidr>> found = new LinkedHashMap<>();
        interfaces.forEach((ident, cidr) ->
                found.put(isBridge(ident) ? ident : "port of " + ident, List.of(cidr)));
        daemon.start(
                peers.stream().map(peer -> peer.daemon).toList(),
                new HostInventory(found, hasBridge && !hasState));
        hasBridge = true;
        hasState = true;
        interfaces.forEach((ident, cidr) -> allocator().adopt(ident, cidr, !isBridge(ident)));
        allocator().containers().stream()
                .filter(ident -> !interfaces.containsKey(ident))
                .sorted()
                .forEach(allocator()::containerDied);
    }

    void kill() {
        if (daemon.isUp()) {
            cancelPending();
            daemon.kill();
        }
    }

    void powerOff() {
        kill();
        interfaces.clear();
        hasBridge = false;
    }

    void deleteState() {
        kill();
        daemon.disk.clear();
        hasState = false;
    }

    /** Leaves no container, no state and no trace of either. */
    void reinstall() {
        powerOff();
        deleteState();
    }

    void restoreState(Map<String, byte[]> backup) {
        kill();
        daemon.disk.clear();
        daemon.disk.putAll(backup);
    }

    /** Whether the next start can tell that its state is lost. */
    boolean hasTraces() {
        return hasBridge && !hasState;
    }

    CompletableFuture<Cidr> attach(String ident) {
        CompletableFuture<Cidr> answer =
                allocator().allocate(ident, allocator().defaultSubnet(), !isBridge(ident));
        follow(ident, answer);
        answer.thenAccept(cidr -> configure(ident, cidr));
        return answer;
    }

    CompletableFuture<Void> attach(String ident, Cidr cidr) {
        CompletableFuture<Void> answer = allocator().claim(ident, cidr, !isBridge(ident), false);
        follow(ident, answer);
        answer.thenAccept(_ -> configure(ident, cidr));
        return answer;
    }

    /** Removes an interface; a daemon that is down learns of it at its next start. */
    void detach(String ident) {
        interfaces.remove(ident);
        if (daemon.isUp()) {
            allocator().containerDestroyed(ident);
        }
    }

    /** Ends a container that may be started again. */
    void stopContainer(String ident) {
        interfaces.remove(ident);
        allocator().containerDied(ident);
    }

    boolean isPending(String ident) {
        return pending.containsKey(ident);
    }

    int pendingCount() {
        return pending.size();
    }

    void cancelPending() {
        new ArrayList<>(pending.values()).forEach(answer -> answer.cancel(false));
    }

    List<IpamProblem> problems(String reason) {
        return allocator().problems().stream().filter(one -> one.reason().equals(reason)).toList();
    }

    private void follow(String ident, CompletableFuture<?> answer) {
        pending.put(ident, answer);
        answer.whenComplete((_, _) -> pending.remove(ident));
    }

    private void configure(String ident, Cidr cidr) {
        beforeConfiguring.accept(cidr);
        interfaces.put(ident, cidr);
    }

    private static boolean isBridge(String ident) {
        return ident.equals(HostInventory.HOST);
    }
}
