package weave.gossip.mesh;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.agrona.collections.LongHashSet;
import weave.core.peer.PeerName;
import weave.gossip.topology.Peers;

/**
 * Decides whom to dial and when: the direct peers and, with discovery, peers that others are
 * connected to and we are not. A target is an address, or a name as long as nobody knows the
 * address; it waits, is attempted, is connected, and waits again.
 *
 * <pre>
 *   waiting --- time has come ---> attempting --- introduced ---> connected
 *      ^  ^                            |                              |
 *      |  +---- failed, try later -----+                              |
 *      +------------------- ended, try later or at once --------------+
 * </pre>
 */
final class ConnectionMaker {
    /** The most targets that others' gossip may make us keep, far more than any mesh has. */
    private static final int TARGETS_MAX = 4096;

    private final MeshConfig config;
    private final MeshTimes times;
    private final ControlLoop loop;
    private final RandomGenerator random;
    private final Peers peers;
    private final Dialler dialler;
    private final DirectPeers directPeers;
    private final Map<String, Target> targets = new LinkedHashMap<>();
    private final Set<MeshLink> links = new LinkedHashSet<>();

    /** For targets that only discovery has, a peer that they were found for. */
    private final Map<String, PeerName> discovered = new HashMap<>();

    private final RefusedCallers refusedCallers;

    /** Whom an operator told us to forget or has expelled, and who has not connected since. */
    private final Set<PeerName> forgotten = new HashSet<>();

    private BiConsumer<PeerName, Boolean> expectation = (name, isBack) -> {};
    private Supplier<List<String>> callers = List::of;
    private final List<Runnable> changeListeners = new ArrayList<>();
    private final Delayed soon;
    private final Delayed aWhile;
    private final FamilyFilter families;
    private Cancellable retry = () -> {};
    private int port;
    private long terminationCount;

    /** Dials an address; tells {@link ConnectionMaker#attemptFailed} if there is no connection. */
    interface Dialler {
        /**
         * Dials an address.
         *
         * @param mayIntroduce whether a peer that is unknown so far is accepted
         */
        void dial(String target, InetSocketAddress address, boolean mayIntroduce);
    }

    ConnectionMaker(
            MeshConfig config,
            ControlLoop loop,
            RandomGenerator random,
            Peers peers,
            HostNames names,
            Dialler dialler) {
        this.config = config;
        this.times = new MeshTimes(config.timeScale());
        this.loop = loop;
        this.random = random;
        this.peers = peers;
        this.dialler = dialler;
        this.port = config.port();
        this.directPeers = new DirectPeers(loop, times, names, port, this::lookedUp);
        this.refusedCallers = new RefusedCallers(2 * times.retryMax());
        this.soon = new Delayed(loop, 0, this::evaluate);
        this.aWhile = new Delayed(loop, times.targetsDelay(), this::evaluate);
        this.families =
                new FamilyFilter(links, new Delayed(loop, times.gossipInterval(), this::evaluate));
    }

    /** Sets the port of peers that were given without one. */
    void port(int value) {
        port = value;
        directPeers.port(value);
    }

    int port() {
        return port;
    }

    /** Adds direct peers. Addresses that are targets already are tried at once. */
    void add(Collection<DirectPeer> added, boolean replace) {
        Set<PeerName> before = directPeers.names(links);
        if (replace) {
            directPeers.clear();
        }
        for (DirectPeer peer : added) {
            directPeers.put(peer);
            Target target = targets.get(directPeers.target(peer));
            if (target != null) {
                target.tryNow(loop.nanoTime());
            }
        }
        expectOnly(before);
        soon.request();
    }

    /** Replaces the listed peers. A list may be incomplete, so a peer that it omits may return. */
    void list(Collection<DirectPeer> listed) {
        directPeers.list(listed);
        soon.request();
    }

    /**
     * Removes direct peers.
     *
     * @return the given texts that were no direct peers
     */
    List<String> forget(Collection<String> given) {
        Set<PeerName> before = directPeers.names(links);
        List<String> unknown = directPeers.forget(given);
        expectOnly(before);
        soon.request();
        return unknown;
    }

    /** Has the overlays stop forwarding to a neighbour as soon as its connection ends. */
    void expel(PeerName name) {
        if (forgotten.add(name)) {
            expectation.accept(name, false);
        }
    }

    /** Undoes {@link #expel}, and an operator's order to forget the peer. */
    void readmit(PeerName name) {
        if (forgotten.remove(name)) {
            expectation.accept(name, true);
        }
    }

    boolean isForgotten(PeerName name) {
        return forgotten.contains(name);
    }

    /** A caller has passed the password check, perhaps after it tried other passwords. */
    void authenticated(String host) {
        refusedCallers.admitted(host);
    }

    /** Retries at once the targets that refused our credentials, because these have changed. */
    void retryRefused() {
        targets.values().stream()
                .filter(target -> target.lastCause().isOfCredentials() && !isBusy(target))
                .forEach(target -> target.tryNow(loop.nanoTime()));
        soon.request();
    }

    /** Sets the hosts that count as connected to us while their handshake is in progress. */
    void awaitCallers(Supplier<List<String>> hosts) {
        callers = hosts;
    }

    /** Sets how to find out whether an address of a family that is not in use can be dialled. */
    void checkRoutesBy(Predicate<InetAddress> check) {
        families.checkRoutesBy(check);
    }

    /** Sets who hears whether a neighbour may come back when its connection ends. */
    void onExpectation(BiConsumer<PeerName, Boolean> listener) {
        expectation = listener;
    }

    void onChange(Runnable listener) {
        changeListeners.add(listener);
    }

    /** Notifies the listeners that the mesh or one of our connections has changed. */
    void changed() {
        changeListeners.forEach(Runnable::run);
    }

    boolean isDirect(PeerName name) {
        return directPeers.names(links).contains(name);
    }

    /** Tells who of those {@code before} is no direct peer any more, and who is one again. */
    private void expectOnly(Set<PeerName> before) {
        Set<PeerName> now = directPeers.names(links);
        for (PeerName name : before) {
            if (!now.contains(name) && forgotten.add(name)) {
                expectation.accept(name, false);
            }
        }
        now.forEach(this::readmit);
    }

    /** The direct peers, as they were given, without ourselves. */
    List<String> directPeers() {
        return directPeers.others().stream().map(DirectPeer::given).toList();
    }

    /** All that was given and not forgotten, ourselves included. */
    List<String> given() {
        return directPeers.given();
    }

    Map<String, InetAddress> givenAddresses() {
        return directPeers.givenAddresses();
    }

    /** The number of direct peers that may still become our neighbours. */
    int expectedPeerCount() {
        int count = 0;
        for (DirectPeer peer : directPeers.others()) {
            Target target = targets.get(directPeers.target(peer));
            count += target == null || target.isExpected() ? 1 : 0;
        }
        return count;
    }

    /** The direct peers, as they were given, that no connection in the mesh leads to. */
    List<String> missingPeers() {
        return directPeers.missing(links, peers, this::isConnectedInOtherFamily);
    }

    /** Whether there is a direct peer to which no attempt has failed yet. */
    boolean hasUnfailedPeer() {
        return directPeers.others().stream()
                .map(peer -> targets.get(directPeers.target(peer)))
                .anyMatch(target -> target == null || target.lastError() == null);
    }

    Map<String, Target> targets() {
        return targets;
    }

    /** The peer that discovery expects at a target; empty for the target of a direct peer. */
    Optional<PeerName> discoveredAt(String address) {
        return Optional.ofNullable(discovered.get(address));
    }

    long terminationCount() {
        return terminationCount;
    }

    /** Looks at the targets again in a while, because the mesh has changed. */
    void refresh() {
        aWhile.request();
        changed();
    }

    /** Dialling or the introduction failed before there was a connection. */
    void attemptFailed(String address, String error) {
        Target target = targets.get(address);
        if (target != null) {
            target.ended(error, loop.nanoTime(), random);
            directPeers.at(address).forEach(DirectPeer::failed);
        }
        soon.request();
    }

    /** A connection has been added to ours. */
    void connected(MeshLink link) {
        links.add(link);
        directPeers.connected(link);
        readmit(link.remoteName());
        refusedCallers.admitted(AddressText.hostOf(link.remoteAddress()));
        Target target = targets.get(link.remoteAddress());
        if (link.isToTarget() && target != null) {
            target.state(Target.State.CONNECTED);
        }
        changed();
    }

    /** A TCP connection has ended, whether it was ever added or not. */
    void terminated(MeshLink link, String error, CloseCause cause) {
        if (cause != CloseCause.SELF && cause != CloseCause.JOIN) {
            terminationCount++;
        }
        boolean wasAdded = links.remove(link);
        Target target = targets.get(link.remoteAddress());
        if (link.isToTarget() && target != null) {
            target.closed(error, cause, loop.nanoTime(), random);
            target.lastPeer(link.announcedName());
        }
        if (wasAdded && cause == CloseCause.ORDINARY) {
            disconnected(link);
        }
        if (link.isToTarget() && cause == CloseCause.SELF) {
            directPeers.metOurselves(link.remoteAddress());
        } else if (link.isToTarget() && !wasAdded) {
            directPeers.at(link.remoteAddress()).forEach(DirectPeer::failed);
        } else if (cause == CloseCause.PASSWORD
                && (!link.isToTarget()
                        || (target != null && directPeers.at(link.remoteAddress()).isEmpty()))) {
            // A discovered target is dropped with its peer, and would take the reason with it.
            refusedCallers.refused(
                    AddressText.hostOf(link.remoteAddress()), error, loop.nanoTime());
        }
        soon.request();
        changed();
    }

    /** Has a direct peer redialled promptly, whichever end dialled the connection that ended. */
    private void disconnected(MeshLink link) {
        long now = loop.nanoTime();
        for (String address : directPeers.targetsOf(link.remoteName())) {
            Target target = targets.computeIfAbsent(address, _ -> new Target(times, now));
            target.disconnected(now);
            boolean wasDialledHere = link.isToTarget() && address.equals(link.remoteAddress());
            if (!isBusy(target) && (link.isInterrupted() || !wasDialledHere)) {
                target.tryNow(now);
            }
        }
    }

    /** What an operator should look after, because it does not mend itself. */
    List<MeshStatus.Trouble> troubles(String question) {
        List<MeshStatus.Trouble> troubles = new ArrayList<>();
        for (DirectPeer peer : directPeers.others()) {
            if (!peer.trouble().isEmpty()) {
                String target = directPeers.target(peer);
                troubles.add(new MeshStatus.Trouble(peer.given(), target, true, peer.whyLost()));
            }
        }
        targets.forEach((address, target) -> {
            if (target.state() != Target.State.CONNECTED
                    && target.lastCause() == CloseCause.PASSWORD) {
                String given =
                        directPeers.at(address).stream()
                                .map(DirectPeer::given)
                                .findFirst()
                                .orElse(address);
                String text = question + target.lastError();
                troubles.add(new MeshStatus.Trouble(given, address, true, text));
            }
        });
        for (RefusedCallers.Refusal refusal : refusedCallers.recent(loop.nanoTime())) {
            String text = question + refusal.reason();
            troubles.add(new MeshStatus.Trouble(refusal.host(), refusal.host(), false, text));
        }
        return troubles;
    }

    /** A direct peer's name has been looked up; {@code before} is the target that it was. */
    private void lookedUp(DirectPeer peer, String before) {
        long now = loop.nanoTime();
        Target target = targets.get(before);
        String after = directPeers.target(peer);
        if (target != null && peer.address() == null) {
            target.lost(peer.whyLost(), now);
        } else if (target != null && !after.equals(before)) {
            targets.putIfAbsent(after, target.movedTo(now));
        }
        soon.request();
    }

    void stop() {
        soon.cancel();
        aWhile.cancel();
        families.stop();
        retry.cancel();
        targets.clear();
        directPeers.list(List.of());
        directPeers.clear();
    }

    private void evaluate() {
        Set<String> connected = new HashSet<>();
        Set<PeerName> connectedPeers = new HashSet<>();
        Set<String> inboundHosts = new HashSet<>(callers.get());
        for (MeshLink link : links) {
            connected.add(link.remoteAddress());
            connectedPeers.add(link.remoteName());
            if (!link.isToTarget()) {
                inboundHosts.add(AddressText.hostOf(link.remoteAddress()));
            }
        }
        Set<String> direct = new HashSet<>();
        Set<String> valid = new LinkedHashSet<>();
        for (DirectPeer peer : directPeers.others()) {
            String address = directPeers.target(peer);
            direct.add(address);
            boolean comesToUs =
                    peer.port() == 0
                            && peer.address() != null
                            && inboundHosts.contains(AddressText.of(peer.address()));
            if (!comesToUs && !isConnectedInOtherFamily(address)) {
                valid.add(address);
            }
        }
        families.removeRelayed(valid, peers, port);
        discovered.clear();
        if (config.discovery()) {
            discover(connectedPeers, valid);
        }
        valid.removeAll(connected);
        long now = loop.nanoTime();
        valid.forEach(address -> targets.computeIfAbsent(address, a -> new Target(times, now)));
        attempt(valid, direct, now);
    }

    /** Adds the peers that others are connected to and we are not. */
    private void discover(Set<PeerName> connectedPeers, Set<String> valid) {
        LongHashSet known = new LongHashSet();
        known.add(peers.self().name().value());
        connectedPeers.forEach(name -> known.add(name.value()));
        ListeningAddresses.of(peers, port, name -> !known.contains(name))
                .forEach((address, peer) -> {
                    if (valid.size() < TARGETS_MAX
                            && !families.lacksFamilyOf(address)
                            && valid.add(address)) {
                        discovered.put(address, peer);
                    }
                });
    }

    private boolean isConnectedInOtherFamily(String address) {
        Target target = targets.get(address);
        return target != null && families.isConnectedInOtherFamily(target.lastPeer(), address);
    }

    /**
     * Dials targets that are due, forgets those that are none any more, and comes back for the
     * next.
     */
    private void attempt(Set<String> valid, Set<String> direct, long now) {
        Set<String> due = new LinkedHashSet<>();
        long earliest = Long.MAX_VALUE;
        Iterator<Map.Entry<String, Target>> entries = targets.entrySet().iterator();
        while (entries.hasNext()) {
            Map.Entry<String, Target> entry = entries.next();
            Target target = entry.getValue();
            target.wanted(valid.contains(entry.getKey()) || direct.contains(entry.getKey()));
            if (isBusy(target)) {
                continue;
            }
            if (!valid.contains(entry.getKey())) {
                if (direct.contains(entry.getKey())) {
                    target.state(Target.State.SUSPENDED);
                } else {
                    entries.remove();
                }
                continue;
            }
            target.state(Target.State.WAITING);
            if (target.never()) {
                continue;
            }
            long wait = target.tryAtNanos() - now;
            if (wait > 0) {
                long lookUp = directPeers.lookUpMeanwhile(entry.getKey());
                earliest = Math.min(earliest, Math.min(wait, lookUp));
                continue;
            }
            if (directPeers.lookUpFirst(entry.getKey())) {
                continue;
            }
            target.state(Target.State.ATTEMPTING);
            due.add(entry.getKey());
        }
        retry.cancel();
        if (earliest < Long.MAX_VALUE) {
            retry = loop.schedule(earliest, this::evaluate);
        }
        due.forEach(a -> dialler.dial(a, AddressText.parse(a), direct.contains(a)));
    }

    private static boolean isBusy(Target target) {
        return target.state() == Target.State.ATTEMPTING
                || target.state() == Target.State.CONNECTED;
    }
}
