package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.gossip.mesh.HistoryHost.RANGE;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.HostInventory;
import weave.gossip.ipam.PeerStanding;

/** The steps of a {@link NetworkHistory} that use addresses, or put them at risk. */
final class AddressSteps {
    static final double REPORT_SECONDS = 10;

    private static final int CLONE = 20;

    /** Of all hosts together, so that the range is never exhausted. */
    private static final int CONTAINERS_MAX = 48;

    private static final int PENDING_MAX = 3;
    private static final Cidr WIDER = Cidr.parse("10.32.0.0/24");

    private final HistoryNetwork network;
    private final Random random;
    private final Map<HistoryHost, Map<String, byte[]>> backups = new HashMap<>();
    private int nextIdent;

    AddressSteps(HistoryNetwork network) {
        this.network = network;
        this.random = network.random;
    }

    /** Starts or stops a container, or starts the daemon. */
    void work(HistoryHost host) {
        int what = random.nextInt(75, 1_000);
        if (!host.isUp()) {
            if (what < 250) {
                network.start(host);
            } else if (what < 300) {
                detach(host);
            }
        } else if (what < 480) {
            attach(host);
        } else if (what < 530) {
            claim(host);
        } else if (what < 560) {
            expose(host);
        } else if (what < 620) {
            restartContainer(host);
        } else {
            detach(host);
        }
    }

    void fault(HistoryHost host) {
        switch (random.nextInt(14)) {
            case 0 -> stop("kill", host, () -> {});
            case 1 -> stop("power off", host, host.machine::powerOff);
            case 2 -> loseState("delete state", host);
            case 3 -> {
                loseState("damage state", host);
                host.daemon.disk.put("ipam-ring", new byte[] {1, 2, 3});
            }
            case 4 -> {
                network.note("back up state", host);
                backups.put(host, host.isInNetwork ? Map.copyOf(host.daemon.disk) : Map.of());
            }
            case 5 -> rollBack(host);
            case 6, 7 -> network.partition(_ -> random.nextInt(2));
            case 8, 9 -> network.heal();
            case 10 -> removePeer(host, network.any(network.hosts).orElseThrow().name());
            case 11 -> changeRange(host);
            case 12 -> {
                network.note(host.isDiskFull() ? "free disk" : "fill disk", host);
                host.fillDisk(!host.isDiskFull());
            }
            default -> cloneHost(host);
        }
    }

    void attach(HistoryHost host) {
        if (host.machine.pendingCount() >= PENDING_MAX) {
            host.machine.cancelPending();
        }
        if (hasRoom(host)) {
            attach("attach", host, "c" + nextIdent++);
        }
    }

    void drain(HistoryHost host) {
        host.machine.cancelPending();
        List.copyOf(host.machine.interfaces.keySet()).forEach(host.machine::detach);
        // A cancelled request may have been granted: its container has an address on no interface.
        if (host.isUp()) {
            host.allocator().all().keySet().stream()
                    .sorted()
                    .toList()
                    .forEach(host.machine::detach);
        }
    }

    /** Runs {@code weave rmpeer}. */
    void removePeer(HistoryHost host, PeerName name) {
        if (host.isUp() && host.allocator().standing(name.toString()) == PeerStanding.ABSENT) {
            network.note("rmpeer", name, host);
            network.duplicates.removing(host, name);
            CompletableFuture<Long> answer = host.allocator().takeOver(name.toString());
            boolean wasRefused = answer.isCompletedExceptionally();
            assertTrue(wasRefused || !host.allocator().isOwner(name), "rmpeer has left ranges");
        }
    }

    /** A backup is of one installation in one network. */
    void discardBackup(HistoryHost host) {
        backups.remove(host);
    }

    private boolean hasRoom(HistoryHost host) {
        return host.machine.interfaces.size() < CONTAINERS_MAX / network.hosts.size();
    }

    private void attach(String kind, HistoryHost host, String ident) {
        network.note(kind, host, ident);
        CompletableFuture<Void> _ =
                host.machine.attach(ident).thenAccept(cidr -> checkHeld(host, ident, cidr));
    }

    private void claim(HistoryHost host) {
        Cidr cidr = new Cidr(RANGE.start() + 1 + random.nextInt(126), RANGE.prefixLength());
        if (hasRoom(host)) {
            String ident = "c" + nextIdent++;
            network.note("claim", host, ident, cidr);
            CompletableFuture<Void> _ =
                    host.machine.attach(ident, cidr).thenRun(() -> checkHeld(host, ident, cidr));
        }
    }

    private void checkHeld(HistoryHost host, String ident, Cidr cidr) {
        network.guard(() ->
                assertTrue(
                        host.allocator().all().getOrDefault(ident, List.of()).contains(cidr),
                        () -> host + " has not recorded " + cidr));
    }

    /** After a reboot this restores the saved address, unless another host has it by then. */
    private void expose(HistoryHost host) {
        if (!host.machine.interfaces.containsKey(HostInventory.HOST)
                && !host.machine.isPending(HostInventory.HOST)) {
            attach("expose", host, HostInventory.HOST);
        }
    }

    private void restartContainer(HistoryHost host) {
        network.any(host.allocator().containers().stream().sorted().toList())
                .ifPresent(ident -> {
                    if (host.machine.interfaces.containsKey(ident)) {
                        network.note("stop container", host, ident);
                        host.machine.stopContainer(ident);
                    } else if (!host.machine.isPending(ident)) {
                        attach("start container", host, ident);
                    }
                });
    }

    private void detach(HistoryHost host) {
        network.any(List.copyOf(host.machine.interfaces.keySet()))
                .ifPresent(ident -> {
                    network.note("detach", host, ident);
                    host.machine.detach(ident);
                });
    }

    private void stop(String kind, HistoryHost host, Runnable damage) {
        network.note(kind, host);
        network.kill(host);
        damage.run();
    }

    /** A host that has joined must be safe even without the copy of its peers. */
    private void loseState(String kind, HistoryHost host) {
        stop(kind, host, host.machine::deleteState);
        host.isUnspoilt = false;
        if (host.identity != null && network.oneIn(3)) {
            network.note("lose peers", host);
            host.forgetPeers();
        }
    }

    private void rollBack(HistoryHost host) {
        stop(
                "roll back state",
                host,
                () -> host.machine.restoreState(backups.getOrDefault(host, Map.of())));
        host.isUnspoilt = false;
        network.start(host);
        if (host.isInNetwork) {
            network.duplicates.startedStale();
        }
    }

    /** Runs a second host with the same name for a while, with or without a copy of the state. */
    private void cloneHost(HistoryHost twin) {
        // The copy of an administrator would sign records of its own.
        if (!network.duplicates.isWhole()
                || !twin.isInNetwork
                || network.administrators().contains(twin)
                || twin.directPeers.isEmpty()) {
            return;
        }
        network.note("clone", twin);
        HistoryHost clone = new HistoryHost(network, CLONE, twin.daemon.nameNumber);
        clone.machine.restoreState(random.nextBoolean() ? twin.daemon.disk : Map.of());
        clone.identity = twin.identity;
        clone.stored = twin.stored;
        clone.keyring = twin.keyring;
        clone.directPeers.addAll(twin.directPeers);
        boolean meetsOriginal =
                twin.directPeers.stream()
                        .anyMatch(it ->
                                it.isUp()
                                        && !it.isBehindNat
                                        && it.router().isNeighbour(twin.name()));
        if (meetsOriginal) {
            clone.start();
            CompletableFuture<Cidr> answer = clone.machine.attach("c" + nextIdent++);
            network.pass(REPORT_SECONDS + 2);
            assertTrue(answer.isCompletedExceptionally(), "the clone was not refused");
            assertTrue(
                    network.duplicates.isWhole() && !twin.hasYielded(),
                    "the clone has displaced the original");
            clone.kill();
        }
    }

    private void changeRange(HistoryHost host) {
        if (network.oneIn(4)) {
            network.hosts.forEach(this::drain);
            network.pass(1);
        }
        stop(
                "change range",
                host,
                () -> host.daemon.universe = host.daemon.universe.equals(RANGE) ? WIDER : RANGE);
        host.isUnspoilt = false;
        network.start(host);
    }
}
