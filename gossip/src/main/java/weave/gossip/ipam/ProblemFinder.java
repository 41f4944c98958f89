package weave.gossip.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.peer.PeerName;

/** Derives the {@link IpamProblem}s from the allocator's state. */
final class ProblemFinder {
    private static final Logger LOG = System.getLogger(Allocator.LOGGER);

    /** The most problems of one kind; two joined networks may have thousands of duplicates. */
    private static final int LISTED_MAX = UsageMessage.HOLDERS_MAX;

    private static final String REPAIR = "weave ipam check, then weave ipam repair";
    private static final String FIND_PEERS =
            "start weaved there; if a host was removed permanently, weave forget its address here,"
                    + " and weave rmpeer its name on a host that has the ring";
    private static final String FIND_MEMBERS =
            "start weaved there, or weave connect to the address of any running member; if a host"
                    + " was removed permanently, weave revoke it on an administrator, and weave"
                    + " forget its address here";

    private final Estate estate;
    private final UnownedUses unowned;
    private final PeerCheck check;
    private final RangeChange rangeChange;

    /** Peers that contested a range at the last tick. During a grant they do so for a moment. */
    private Set<PeerName> contesting = Set.of();

    private Set<IpamProblem> logged = Set.of();

    ProblemFinder(Estate estate, UnownedUses unowned, PeerCheck check, RangeChange rangeChange) {
        this.estate = estate;
        this.unowned = unowned;
        this.check = check;
        this.rangeChange = rangeChange;
    }

    List<IpamProblem> all() {
        List<IpamProblem> problems = ofAddresses();
        problems.addAll(conflicts());
        rangeChange.refusal().ifPresent(problems::add);
        estate.lostReservations().problem().ifPresent(problems::add);
        return problems;
    }

    /** Logs new problems, except those that are logged where they arise. */
    void tick() {
        contesting = Set.copyOf(estate.restrictions().contested().keySet());
        List<IpamProblem> problems = ofAddresses();
        for (IpamProblem problem : problems) {
            if (!logged.contains(problem)) {
                LOG.log(Level.WARNING, "IPAM: " + problem.message() + "; " + problem.remedy());
            }
        }
        logged = Set.copyOf(problems);
    }

    private List<IpamProblem> ofAddresses() {
        Map<Long, List<String>> duplicates = duplicates();
        List<IpamProblem> problems = new ArrayList<>();
        duplicates.entrySet().stream()
                .limit(LISTED_MAX)
                .forEach(one -> problems.add(duplicate(one.getKey(), one.getValue())));
        unowned.unowned().stream()
                .filter(address -> !duplicates.containsKey(address))
                .flatMap(address -> unowned.denier(address).map(by -> denial(address, by)).stream())
                .limit(LISTED_MAX)
                .forEach(problems::add);
        hold().ifPresent(problems::add);
        YieldedRanges.inForce(estate).stream()
                .filter(one -> !estate.mesh().isReachable(one.peer()))
                .limit(LISTED_MAX)
                .forEach(one -> problems.add(yielded(one)));
        return problems;
    }

    /** All holders of each address of the universe that has several, one of them here. */
    private Map<Long, List<String>> duplicates() {
        Restrictions now = estate.restrictions();
        Map<Long, List<String>> found = new TreeMap<>();
        AddressRange universe = estate.universe();
        Map<Long, List<LocalUses.Use>> active = estate.uses().active();
        estate.uses()
                .active()
                .subMap(universe.start(), universe.end())
                .forEach((address, uses) -> {
                    if (uses.size() > 1 && localHolders(uses).size() > 1) {
                        found.put(address, localHolders(uses));
                    }
                });
        for (UsageRecord other : now.overlapping()) {
            for (AddressRange range : other.addresses()) {
                AddressRange within = range.intersection(universe);
                estate.uses()
                        .active()
                        .subMap(within.start(), within.end())
                        .forEach((address, uses) ->
                                found.computeIfAbsent(address, _ -> localHolders(uses))
                                        .add(remoteHolder(other, address)));
            }
        }
        Stream.concat(
                        estate.excluded().local().stream(),
                        now.overlapping().stream().flatMap(other -> other.excluded().stream()))
                .distinct()
                .filter(address -> estate.uses().workloadIn(AddressRange.of(address)).isPresent())
                .forEach(address -> {
                    String excluder = estate.excluded().excluder(address).orElseThrow();
                    found.computeIfAbsent(address, _ -> localHolders(active.get(address)))
                            .add("a Docker network on " + excluder);
                });
        return found;
    }

    /** A reservation and an interface with its address count as one holder. */
    private List<String> localHolders(List<LocalUses.Use> uses) {
        List<LocalUses.Use> interfaces = uses.stream().filter(use -> !use.isReservation()).toList();
        return (interfaces.isEmpty() ? uses.subList(0, 1) : interfaces)
                .stream()
                        .map(use -> estate.describe(use.holder()))
                        .distinct()
                        .map(holder -> holder + " on " + estate.display(estate.self()))
                        .collect(Collectors.toCollection(ArrayList::new));
    }

    private static String remoteHolder(UsageRecord other, long address) {
        return other.holders().getOrDefault(address, "a container") + " on " + other.display();
    }

    private static IpamProblem duplicate(long address, List<String> holders) {
        String text = Ipv4.format(address);
        return new IpamProblem(
                IpamReasons.DUPLICATE_ADDRESS,
                true,
                text,
                text + " is in use more than once: " + Phrases.list(holders),
                "weave detach all holders but one; for a bridge, weave hide " + text);
    }

    private IpamProblem denial(long address, PeerName owner) {
        String text = Ipv4.format(address);
        String holder = estate.uses().active().get(address).getFirst().holder();
        return new IpamProblem(
                IpamReasons.CLAIM_DENIED,
                false,
                text,
                "%s uses %s, which its owner %s does not release"
                        .formatted(estate.describe(holder), text, estate.display(owner)),
                "find the other holder with weave ps there, and detach one of the two");
    }

    private Optional<IpamProblem> hold() {
        boolean hasNoRing = check.awaitsRing();
        List<AddressRange> unverified = estate.recovery().unverified();
        if (!hasNoRing && unverified.isEmpty() || !check.hasWaited()) {
            return Optional.empty();
        }
        List<String> silent = check.silentPeers();
        if (silent.isEmpty()) {
            return Optional.empty();
        }
        String held =
                hasNoRing ? "no address is" : "nothing from " + Phrases.list(unverified) + " is";
        return Optional.of(
                new IpamProblem(
                        IpamReasons.ALLOCATION_HELD,
                        hasNoRing,
                        estate.config().universe().toString(),
                        ("this host started without a saved ring, so %s allocated without a"
                                        + " response from %s")
                                .formatted(held, Phrases.list(silent)),
                        estate.needsAllMembers() ? FIND_MEMBERS : FIND_PEERS));
    }

    private IpamProblem yielded(Recovery.Yielded held) {
        return new IpamProblem(
                IpamReasons.ALLOCATION_HELD,
                false,
                held.peer().toString(),
                "nothing from %s is allocated: %s allocated from it, and is unreachable"
                        .formatted(Phrases.list(held.ranges()), estate.display(held.peer())),
                "when it is back, run weave ipam repair; if it was removed permanently, weave"
                        + " rmpeer");
    }

    private List<IpamProblem> conflicts() {
        Map<PeerName, AddressSet> contested = estate.restrictions().contested();
        Map<PeerName, String> reasons = new LinkedHashMap<>();
        estate.conflicts()
                .all()
                .forEach(conflict -> reasons.put(conflict.teller(), conflict.reason()));
        contested.keySet().stream()
                .filter(contesting::contains)
                .forEach(peer ->
                        reasons.putIfAbsent(peer, "allocates from a range that this host owns"));
        return reasons.entrySet().stream()
                .limit(LISTED_MAX)
                .map(one -> conflict(one.getKey(), one.getValue(), contested.get(one.getKey())))
                .toList();
    }

    private IpamProblem conflict(PeerName peer, String reason, AddressSet held) {
        boolean hasOtherRange =
                estate.conflicts()
                        .ringOf(peer)
                        .filter(ring -> !ring.universe().equals(estate.universe()))
                        .isPresent();
        return new IpamProblem(
                IpamReasons.RING_CONFLICT,
                true,
                peer.toString(),
                estate.display(peer)
                        + " "
                        + reason
                        + (held == null ? "" : "; held back here: " + Phrases.list(held.ranges())),
                hasOtherRange
                        ? "set the same --ipalloc-range on every host, and remove the containers"
                                + " where it is refused"
                        : REPAIR);
    }
}
