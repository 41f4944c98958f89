package weave.gossip.mesh;

import static java.util.stream.Collectors.toSet;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.membership.Grant;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Member.Status;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.TestDocuments;

/**
 * Who is a member for a host that knows some events, by the rules of docs/protocol/membership.md.
 * An event is what an administrator was asked to do. Its record supplies only its seniority, and
 * for a join the term of the issuer. Documents add departures and ephemeral hosts.
 */
final class MembershipModel {
    enum Kind {
        ADMIT,
        APPOINT,
        INVITE,
        WITHDRAW,
        REVOKE,
        DEMOTE
    }

    static final class Event {
        final Kind kind;

        /** The author's appointment; {@code null} for the founding. */
        Event authority;

        LogRecord record;
        MemberKey subject;
        PeerName name;

        /** The invitation that is redeemed or withdrawn. */
        Event invitation;

        /** The subject's events that a revocation or demotion leaves valid. */
        Set<Event> kept = Set.of();

        /** The appointments that a demotion ends. */
        List<Event> ended = List.of();

        /** What an invitation gives, or a certificate has from it. */
        Grant grant = Grant.NONE;

        /** Whether a revocation only records a departure. */
        boolean isDeparture;

        Event(Kind kind, Event authority) {
            this.kind = kind;
            this.authority = authority;
        }

        boolean isBy(MemberKey key) {
            return authority != null && authority.subject.equals(key);
        }

        private boolean ends(Event appointment) {
            return kind == Kind.REVOKE
                    ? subject.equals(appointment.subject)
                    : ended.contains(appointment);
        }

        boolean voids(Event other) {
            return other.authority != null
                    && ((ends(other.authority) && !kept.contains(other)) || voids(other.authority));
        }
    }

    /**
     * The ephemeral hosts of one appointment.
     *
     * @param certificates in the order of the list
     */
    record Listing(Event appointment, long version, List<Event> certificates, Set<Event> expired) {}

    private static final Comparator<Event> SENIORITY =
            Comparator.comparing(event -> event.record, LogRecord.ORDER);

    /** From senior to junior. */
    final List<Event> events;

    final Map<MemberKey, Status> statuses = new HashMap<>();
    final Set<PeerName> revokedNames = new HashSet<>();
    final Map<PeerName, MemberKey> holders = new HashMap<>();

    /** The most cuts that have voided each other in a circle. */
    int largestCircle;

    private final List<Event> standing = new ArrayList<>();

    /** The first valid certificate of each key, or else its first. */
    private final Map<MemberKey, Event> certificates = new HashMap<>();

    private final Set<MemberKey> departed;
    private final List<Listing> listings;

    /**
     * @param departed the keys with a departure that is not in the log yet
     */
    MembershipModel(Collection<Event> known, Set<MemberKey> departed, List<Listing> listings) {
        this.departed = departed;
        this.listings = listings;
        events = known.stream().distinct().sorted(SENIORITY).toList();
        decide(of(Kind.REVOKE, Kind.DEMOTE).filter(cut -> !cut.voids(cut)).toList());
        of(Kind.ADMIT, Kind.APPOINT)
                .sorted(Comparator.comparing(it -> !isValid(it)))
                .forEach(it -> certificates.putIfAbsent(it.subject, it));
        certificates.forEach((key, it) ->
                statuses.put(key, endOf(key).orElse(isValid(it) ? Status.DISPLACED : Status.VOID)));
        running().forEach(it -> claim(certificates.get(it.subject), Status.ADMINISTRATOR));
        certificates.values().stream().sorted(SENIORITY).forEach(it -> claim(it, Status.MEMBER));
        addEphemeralHosts();
        certificates.values().stream()
                .filter(it -> statuses.get(it.subject) != Status.LEFT)
                .forEach(it -> revokedNames.add(it.name));
        revokedNames.removeAll(holders.keySet());
    }

    /** The same documents with more events. */
    MembershipModel with(Stream<Event> more) {
        return new MembershipModel(
                Stream.concat(events.stream(), more).toList(), departed, listings);
    }

    Set<String> groupsOf(PeerName name) {
        return holders.containsKey(name)
                ? Set.copyOf(certificates.get(holders.get(name)).grant.groups())
                : Set.of();
    }

    /** Whether a password admits a host under this name. */
    boolean admitsStranger(PeerName name) {
        return !revokedNames.contains(name) && groupsOf(name).isEmpty();
    }

    /** Whether an ephemeral host's certificate is no newer than its issuer's list. */
    boolean hasListed(Event certificate) {
        return listings.stream()
                .anyMatch(it ->
                        it.appointment() == certificate.authority
                                && it.version() >= TestDocuments.clockOf(certificate.record));
    }

    boolean isRunning(Event appointment) {
        return running().anyMatch(it -> it == appointment);
    }

    boolean isLive(MemberKey key) {
        return holders.containsValue(key);
    }

    boolean isRevoked(MemberKey key) {
        return standing.stream().anyMatch(it -> it.kind == Kind.REVOKE && it.subject.equals(key));
    }

    /** The running appointments of a key, the senior one first. */
    List<Event> appointmentsOf(MemberKey key) {
        return running().filter(it -> it.subject.equals(key)).toList();
    }

    Set<Event> eventsBy(MemberKey key) {
        return events.stream().filter(it -> it.isBy(key)).collect(toSet());
    }

    boolean isWithdrawn(Event invitation) {
        return !isRunning(invitation.authority)
                || of(Kind.WITHDRAW).anyMatch(it -> it.invitation == invitation && isValid(it));
    }

    boolean isUsed(Event invitation) {
        return Stream.concat(of(Kind.ADMIT, Kind.APPOINT), certificates.values().stream())
                .anyMatch(it -> it.invitation == invitation);
    }

    private Optional<Status> endOf(MemberKey key) {
        if (standing.stream()
                .anyMatch(it ->
                        it.kind == Kind.REVOKE && !it.isDeparture && it.subject.equals(key))) {
            return Optional.of(Status.REVOKED);
        }
        return Optional.of(Status.LEFT).filter(_ -> isRevoked(key) || departed.contains(key));
    }

    /** They get only the names that no permanent host has. One list can expire a host for all. */
    private void addEphemeralHosts() {
        List<Listing> valid = listings.stream().filter(it -> isRunning(it.appointment())).toList();
        for (Listing listing : valid) {
            for (Event it : listing.certificates()) {
                if (events.contains(it.authority)
                        && certificates.putIfAbsent(it.subject, it) == null) {
                    boolean isExpired = valid.stream().anyMatch(one -> one.expired().contains(it));
                    statuses.put(
                            it.subject,
                            endOf(it.subject)
                                    .orElse(isExpired ? Status.EXPIRED : Status.DISPLACED));
                    claim(it, Status.MEMBER);
                }
            }
        }
    }

    private Stream<Event> of(Kind... kinds) {
        return events.stream().filter(it -> List.of(kinds).contains(it.kind));
    }

    private Stream<Event> running() {
        return of(Kind.APPOINT)
                .filter(it -> isValid(it) && standing.stream().noneMatch(cut -> cut.ends(it)));
    }

    private boolean isValid(Event event) {
        return standing.stream().noneMatch(cut -> cut.voids(event));
    }

    private void claim(Event certificate, Status role) {
        if (statuses.get(certificate.subject) == Status.DISPLACED
                && holders.putIfAbsent(certificate.name, certificate.subject) == null) {
            statuses.put(certificate.subject, role);
        }
    }

    /** The senior cut stands that only a circle through itself can void, or nothing at all. */
    private void decide(List<Event> cuts) {
        List<Event> open = new ArrayList<>(cuts);
        open.sort(Comparator.comparing(cut -> cut.authority, SENIORITY));
        while (!open.isEmpty()) {
            Event winner = open.stream().filter(cut -> isDecidable(cut, open)).findFirst().get();
            largestCircle = Math.max(largestCircle, threats(winner, open).size());
            standing.add(winner);
            open.removeIf(cut -> cut == winner || winner.voids(cut) || cut.voids(winner));
        }
    }

    private static boolean isDecidable(Event cut, List<Event> open) {
        return threats(cut, open).stream().allMatch(other -> threats(other, open).contains(cut));
    }

    private static Set<Event> threats(Event cut, List<Event> open) {
        Set<Event> found = new HashSet<>();
        Deque<Event> pending = new ArrayDeque<>(List.of(cut));
        while (!pending.isEmpty()) {
            Event victim = pending.pop();
            open.stream().filter(it -> it.voids(victim) && found.add(it)).forEach(pending::add);
        }
        return found;
    }
}
