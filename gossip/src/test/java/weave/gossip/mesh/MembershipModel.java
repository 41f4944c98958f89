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
import java.util.Set;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Member.Status;
import weave.gossip.membership.MemberKey;

/**
 * Who is a member for a host that knows some events, by the rules of docs/protocol/membership.md.
 * An event is what an administrator was asked to do. Its record supplies only its seniority, and
 * for a join the term of the issuer.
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

    MembershipModel(Collection<Event> known) {
        events = known.stream().distinct().sorted(SENIORITY).toList();
        decide(of(Kind.REVOKE, Kind.DEMOTE).filter(cut -> !cut.voids(cut)).toList());
        Map<MemberKey, Event> certificates = new HashMap<>();
        of(Kind.ADMIT, Kind.APPOINT)
                .sorted(Comparator.comparing(it -> !isValid(it)))
                .forEach(it -> certificates.putIfAbsent(it.subject, it));
        certificates.forEach((key, it) -> {
            statuses.put(key, isValid(it) ? Status.DISPLACED : Status.VOID);
            revokedNames.add(it.name);
        });
        statuses.replaceAll((key, status) -> isRevoked(key) ? Status.REVOKED : status);
        running().forEach(it -> claim(certificates.get(it.subject), Status.ADMINISTRATOR));
        certificates.values().stream().sorted(SENIORITY).forEach(it -> claim(it, Status.MEMBER));
        revokedNames.removeAll(holders.keySet());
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
        return running().noneMatch(invitation.authority::equals)
                || of(Kind.WITHDRAW).anyMatch(it -> it.invitation == invitation && isValid(it));
    }

    boolean isUsed(Event invitation) {
        return of(Kind.ADMIT, Kind.APPOINT).anyMatch(it -> it.invitation == invitation);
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
