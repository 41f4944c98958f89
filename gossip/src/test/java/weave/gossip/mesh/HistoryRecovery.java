package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.gossip.mesh.HistoryHost.RANGE;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.RepairReport;
import weave.gossip.membership.Member;

/** Does what the findings tell an operator to do; then every host must allocate again. */
final class HistoryRecovery {
    private static final double HEAL_SECONDS = 120;
    private static final double ALLOCATION_SECONDS = 40;

    /** Periodic gossip brings up the conflicts that no allocation has met. */
    private static final double GOSSIP_SECONDS = 35;

    private final HistoryNetwork network;
    private final AddressSteps addresses;
    private final AdministratorSteps commands;
    private final MemberSteps members;
    private int nextIdent;

    HistoryRecovery(
            HistoryNetwork network,
            AddressSteps addresses,
            AdministratorSteps commands,
            MemberSteps members) {
        this.network = network;
        this.addresses = addresses;
        this.commands = commands;
        this.members = members;
    }

    void run() {
        network.note("recover");
        network.heal();
        for (HistoryHost host : network.hosts) {
            host.fillDisk(false);
            host.machine.cancelPending();
        }
        network.hosts(it -> !it.isUp()).forEach(network::start);
        network.hosts.forEach(host -> List.copyOf(host.directPeers).forEach(host::dial));
        if (network.ledger.isFounded() && !network.inside().isEmpty()) {
            gatherMembers();
        }
        network.await(
                HEAL_SECONDS,
                () -> Optional.of("not connected").filter(_ -> !network.duplicates.isWhole()));
        network.pass(AddressSteps.REPORT_SECONDS);
        network.duplicates.holders().forEach(this::removeDuplicate);
        restoreRange();
        // A change of the range has dropped the rings.
        network.administrators().stream().findFirst().ifPresent(this::revokeAbsentMembers);
        removeAbsentOwners();
        if (!isRingLostForGood()) {
            for (int round = 0; round < 3 && !allocateEverywhere(); round++) {
                repair();
            }
            assertTrue(allocateEverywhere(), "allocation has not resumed");
        }
        network.pass(GOSSIP_SECONDS);
        if (!conflicting().isEmpty()) {
            repair();
        }
        network.duplicates.recovered();
    }

    /**
     * Connects all hosts to one. One that it refuses joins again; if that fails, it is replaced.
     */
    private void gatherMembers() {
        for (HistoryHost host : network.inside()) {
            if (network.inside().stream()
                    .anyMatch(it -> it.name().equals(host.name()) && it.number < host.number)) {
                members.terminate(host);
            } else if (host.hasYielded()) {
                restart(host);
            }
        }
        for (int round = 0; ; round++) {
            HistoryHost hub =
                    Stream.of(network.administrators(), network.certified(), network.inside())
                            .flatMap(List::stream)
                            .findFirst()
                            .orElseThrow();
            hub.isBehindNat = false;
            network.inside().forEach(it -> it.dial(hub));
            network.members.settle();
            List<HistoryHost> refused =
                    network.hosts(it ->
                            it.isInNetwork && it != hub && !it.router().isNeighbour(hub.name()));
            if (refused.isEmpty() && network.duplicates.isWhole()) {
                revokeAbsentMembers(hub);
                // That can end an ephemeral host whose issuer's list was lost.
                network.pass(MembershipChecker.REVOCATION_SECONDS);
                if (network.duplicates.isWhole()) {
                    return;
                }
            }
            if (round == 2) {
                // A member in the transition would take the replaced hosts in again.
                network.certified().forEach(it -> it.useKeyring(HistoryHost.CLOSED));
            }
            for (HistoryHost host : refused) {
                if (round < 2 && network.administrators().contains(hub)) {
                    hub.membership()
                            .roster()
                            .holderOf(host.name())
                            .ifPresent(it -> commands.revoke(hub, it));
                    members.join(host, commands.inviteAll(hub));
                } else if (round >= 2) {
                    members.terminate(host);
                }
            }
            assertTrue(round < 2 * network.hosts.size(), "the members do not reach each other");
        }
    }

    private void revokeAbsentMembers(HistoryHost hub) {
        if (network.administrators().contains(hub)) {
            absentMembers(hub).stream()
                    // An ephemeral host expires, but members without a ring would wait for that.
                    .filter(it -> !it.isEphemeral() || !hub.hasRing())
                    .forEach(it -> commands.revoke(hub, it));
        }
    }

    private List<Member> absentMembers(HistoryHost host) {
        return host.membership().roster().members().stream()
                .filter(it -> it.isLive() && !isInside(it.name()))
                .toList();
    }

    private void removeAbsentOwners() {
        for (HistoryHost gone : network.hosts(it -> !isInside(it.name()))) {
            network.inside().stream()
                    .filter(it -> it.allocator().isOwner(gone.name()))
                    .findFirst()
                    .ifPresent(host -> {
                        addresses.removePeer(host, gone.name());
                        network.pass(DuplicateChecker.CONTACT_SECONDS);
                    });
        }
    }

    /** Members without a ring wait for all others, and only an administrator can end that. */
    private boolean isRingLostForGood() {
        return network.inside().stream().noneMatch(HistoryHost::hasRing)
                && network.administrators().isEmpty()
                && network.certified().stream().anyMatch(it -> !absentMembers(it).isEmpty());
    }

    private boolean isInside(PeerName name) {
        return network.inside().stream().anyMatch(it -> it.name().equals(name));
    }

    private void removeDuplicate(long address, List<HistoryHost> holders) {
        if (holders.size() < 2) {
            return;
        }
        String text = new Cidr(address, Integer.SIZE).addressText();
        for (HistoryHost holder : holders) {
            assertTrue(
                    holder.machine.problems("DuplicateAddress").stream()
                            .anyMatch(it -> it.subject().equals(text)),
                    () -> text + " is not reported on " + holder);
        }
        for (HistoryHost holder : holders.subList(1, holders.size())) {
            new TreeMap<>(holder.machine.interfaces)
                    .forEach((ident, cidr) -> {
                        if (cidr.number() == address) {
                            holder.machine.detach(ident);
                        }
                    });
        }
    }

    private void restoreRange() {
        if (network.hosts.stream().anyMatch(host -> !host.allocator().range().equals(RANGE))) {
            network.note("range accepted");
            network.hosts.forEach(addresses::drain);
            network.pass(1);
        }
        for (HistoryHost host : network.hosts) {
            if (!host.daemon.universe.equals(RANGE) || !host.allocator().range().equals(RANGE)) {
                host.daemon.universe = RANGE;
                restart(host);
            }
        }
    }

    private void restart(HistoryHost host) {
        network.kill(host);
        network.start(host);
        network.hosts(it -> it.directPeers.contains(host)).forEach(it -> it.dial(host));
        network.pass(DuplicateChecker.CONTACT_SECONDS);
    }

    private List<HistoryHost> conflicting() {
        return network.hosts(
                it -> it.isInNetwork && !it.machine.problems("RingConflict").isEmpty());
    }

    private void repair() {
        assertFalse(conflicting().isEmpty(), "allocation has not resumed");
        HistoryHost host = conflicting().getFirst();
        network.note("repair", host);
        CompletableFuture<RepairReport> _ = host.allocator().repair(false);
        network.pass(AddressSteps.REPORT_SECONDS);
    }

    private boolean allocateEverywhere() {
        List<HistoryHost> hosts = network.inside();
        hosts.forEach(it -> it.machine.cancelPending());
        String ident = "probe" + nextIdent++;
        List<CompletableFuture<Cidr>> answers =
                hosts.stream().map(it -> it.machine.attach(ident)).toList();
        boolean areDone =
                network.passUntil(
                        ALLOCATION_SECONDS,
                        () -> answers.stream().allMatch(CompletableFuture::isDone));
        hosts.stream()
                .filter(it -> it.machine.interfaces.containsKey(ident))
                .forEach(it -> it.machine.detach(ident));
        return areDone && answers.stream().noneMatch(CompletableFuture::isCompletedExceptionally);
    }
}
