package weave.gossip.ipam;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import weave.core.peer.PeerName;

/** Gives somebody an address in a subnet, whichever is free. */
final class AllocateOperation implements PendingOperation {
    private final Estate estate;
    private final SpaceRequests requests;
    private final Election election;
    private final UnownedUses unowned;
    private final String ident;

    /** Empty for the default subnet, which changes with the range. */
    private final Optional<Cidr> wanted;

    private final boolean isContainer;
    private final CompletableFuture<Cidr> answer = new CompletableFuture<>();
    private String waitingFor = "earlier requests to complete";

    AllocateOperation(
            Estate estate,
            SpaceRequests requests,
            Election election,
            UnownedUses unowned,
            String ident,
            Cidr subnet,
            boolean isContainer) {
        this.estate = estate;
        this.requests = requests;
        this.election = election;
        this.ident = ident;
        this.unowned = unowned;
        this.wanted =
                Optional.of(subnet).filter(given -> !given.equals(estate.config().defaultSubnet()));
        this.isContainer = isContainer;
    }

    CompletableFuture<Cidr> answer() {
        return answer;
    }

    Cidr subnet() {
        return wanted.orElse(estate.config().defaultSubnet());
    }

    @Override
    public String ident() {
        return ident;
    }

    @Override
    public String waitingFor() {
        Optional<String> trouble = estate.journal().trouble();
        return trouble.isPresent() ? "the state file to be written: " + trouble.get() : waitingFor;
    }

    @Override
    public boolean attempt() {
        Cidr subnet = subnet();
        for (Cidr held : estate.claims().of(ident, subnet.range())) {
            if (!estate.uses().isDormant(ident, held.number())) {
                succeed(held);
                return true;
            }
            if (isFrozen()) {
                return false;
            }
            if (estate.restrictions().mayWake(held)) {
                estate.uses().wake(ident, held.number());
                succeed(held);
                return true;
            }
            // Another holder got the address while this one was away.
            estate.release(ident, held.number());
        }
        if (estate.gate().isChecking() && isFrozen()) {
            return false;
        }
        if (!subnet.range().overlaps(estate.universe())) {
            String reason = "range " + subnet + " out of bounds: " + estate.config().universe();
            estate.journal()
                    .thenAnyway(() -> answer.completeExceptionally(new IpamException(reason)));
            return true;
        }
        election.begin();
        // The ring may have come during this call, and with it another attempt of this very
        // operation.
        if (!unowned.areSettled()) {
            waitingFor = "the owners of addresses that are in use on this host";
            return false;
        }
        OptionalLong address = estate.allocate(ident, subnet, isContainer);
        if (address.isPresent()) {
            succeed(new Cidr(address.getAsLong(), subnet.prefixLength()));
            return true;
        }
        waitingFor = reason(requests.request(subnet.range()));
        return false;
    }

    @Override
    public void cancel() {
        answer.cancel(false);
    }

    @Override
    public boolean refuse(IpamException reason) {
        answer.completeExceptionally(reason);
        return true;
    }

    private boolean isFrozen() {
        Optional<String> reason = estate.gate().whyClosed();
        reason.ifPresent(text -> waitingFor = text);
        return reason.isPresent();
    }

    private void succeed(Cidr cidr) {
        waitingFor = "the state file to be written";
        estate.journal()
                .then(
                        () -> answer.complete(cidr),
                        cause -> {
                            String holder = Claims.fileUnder(ident, cidr);
                            if (estate.journal().durable().holds(holder, cidr.number())) {
                                answer.complete(cidr);
                            } else {
                                estate.release(holder, cidr.number());
                                refuse(IpamException.unsaved(cause));
                            }
                        });
    }

    private String reason(Optional<PeerName> donor) {
        if (estate.ring().isEmpty()) {
            return estate.mesh().hold().orElseGet(this::noRing);
        }
        Optional<String> frozen = estate.gate().whyClosed();
        if (frozen.isPresent()) {
            return frozen.get();
        }
        if (donor.isPresent()) {
            return "address space from " + estate.display(donor.get());
        }
        AddressRange range = subnet().range();
        Optional<AddressRange> held =
                estate.restrictions().contested().values().stream()
                        .flatMap(contested -> contested.ranges().stream())
                        .filter(range::overlaps)
                        .findFirst();
        if (held.isPresent()) {
            return "a decision about "
                    + held.get()
                    + ", which another peer claims: see weave ipam check";
        }
        if (estate.recovery().unverified().stream().anyMatch(range::overlaps)) {
            return "all its peers to confirm this host's address ranges: see weave check";
        }
        for (Recovery.Yielded one : YieldedRanges.inForce(estate)) {
            if (one.ranges().stream().anyMatch(range::overlaps)) {
                return estate.display(one.peer())
                        + ", which allocates from this host's ranges, to become reachable";
            }
        }
        Map<PeerName, Long> donors = estate.ring().donors(range);
        if (donors.isEmpty()) {
            return "an address of " + subnet() + " to become free: all are in use";
        }
        List<String> names = donors.keySet().stream().map(estate::display).toList();
        return donors.keySet().stream().anyMatch(estate.mesh()::isReachable)
                ? "address space that peers are withholding: " + Phrases.list(names)
                : "address space owned by unreachable peers: " + Phrases.list(names);
    }

    private String noRing() {
        if (estate.awaitsMembers()) {
            return "the network's address ring, which this host lacks: see weave check";
        }
        if (!estate.paxos().isElector()) {
            return "a peer that has address space: none has answered yet";
        }
        return "consensus: " + election.progress();
    }
}
