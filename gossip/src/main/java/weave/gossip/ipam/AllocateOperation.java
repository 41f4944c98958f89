package weave.gossip.ipam;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import weave.core.peer.PeerName;

/** Gives somebody an address in a subnet, whichever is free. */
final class AllocateOperation implements PendingOperation {
    private final Estate estate;
    private final IpamMessenger messenger;
    private final Election election;
    private final UnownedUses unowned;
    private final RandomGenerator random;
    private final String ident;

    /** Empty for the default subnet, which changes with the range. */
    private final Optional<Cidr> wanted;

    private final boolean isContainer;
    private final CompletableFuture<Cidr> answer = new CompletableFuture<>();
    private String waitingFor = "earlier requests to complete";

    AllocateOperation(
            Estate estate,
            IpamMessenger messenger,
            Election election,
            UnownedUses unowned,
            RandomGenerator random,
            String ident,
            Cidr subnet,
            boolean isContainer) {
        this.estate = estate;
        this.messenger = messenger;
        this.election = election;
        this.random = random;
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
        askForSpace();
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

    private void askForSpace() {
        Map<PeerName, Long> donors = estate.ring().donors(subnet().range());
        List<PeerName> willing = willing(byChance(donors));
        if (!willing.isEmpty() && !estate.gate().isClosed()) {
            messenger.requestSpace(willing.getFirst(), subnet().range());
        }
        waitingFor = reason(donors, willing);
    }

    /** The donors that are reachable and do not hold back what they have of the subnet. */
    private List<PeerName> willing(List<PeerName> donors) {
        AddressRange range = subnet().range();
        return donors.stream()
                .filter(estate.mesh()::isReachable)
                .filter(peer ->
                        estate.others().of(peer).map(r -> r.allocatesIn(range)).orElse(true))
                .toList();
    }

    /** The peers in random order; those with more addresses tend to come first. */
    private List<PeerName> byChance(Map<PeerName, Long> donors) {
        Map<PeerName, Double> weights = new LinkedHashMap<>();
        donors.forEach((peer, free) -> weights.put(peer, free * random.nextDouble()));
        return weights.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private String reason(Map<PeerName, Long> donors, List<PeerName> willing) {
        if (estate.ring().isEmpty()) {
            return estate.mesh().hold().orElseGet(this::noRing);
        }
        Optional<String> frozen = estate.gate().whyClosed();
        if (frozen.isPresent()) {
            return frozen.get();
        }
        if (!willing.isEmpty()) {
            return "address space from " + estate.display(willing.getFirst());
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
        if (donors.isEmpty()) {
            return "an address of " + subnet() + " to become free: all are in use";
        }
        List<String> names = donors.keySet().stream().map(estate::display).toList();
        return donors.keySet().stream().anyMatch(estate.mesh()::isReachable)
                ? "address space that peers are withholding: " + Phrases.list(names)
                : "address space owned by unreachable peers: " + Phrases.list(names);
    }

    private String noRing() {
        if (!estate.paxos().isElector()) {
            return "a peer that has address space: none has answered yet";
        }
        return "consensus: " + election.progress();
    }
}
