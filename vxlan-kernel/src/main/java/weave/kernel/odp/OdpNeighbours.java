package weave.kernel.odp;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.agrona.collections.Int2IntHashMap;
import weave.core.control.ForwardingSnapshot;
import weave.core.udp.UdpAddress;

/** Knows the neighbours: where their VXLAN goes, and whether it goes there from here. */
final class OdpNeighbours {
    /** The value of {@link #marksByIp} for every other address. */
    static final int NO_NEIGHBOUR = -1;

    private final Map<Long, Neighbour> neighbours = new HashMap<>();

    /** Says whether frames go to a neighbour from here. */
    enum Carry {
        /** We have not been told yet. */
        UNTOLD,
        NO,
        YES
    }

    /** A neighbour. */
    static final class Neighbour {
        private int ip;
        private int localIp;
        private int udpPort;
        private int mark;
        private int limit;
        private Carry carry = Carry.UNTOLD;
        private boolean isLeaving;
        private boolean isBack;
        private long deadlineNanos;

        int ip() {
            return ip;
        }

        /** Our address for frames to it; 0 to let the kernel choose. */
        int localIp() {
            return localIp;
        }

        int udpPort() {
            return udpPort;
        }

        /** The mark of packets to the neighbour. */
        int mark() {
            return mark;
        }

        /** The longest packet for it; 0 for no limit. */
        int limit() {
            return limit;
        }

        Carry carry() {
            return carry;
        }
    }

    /** The neighbour with this name, or null. */
    Neighbour of(long peer) {
        return neighbours.get(peer);
    }

    /** Whether a host is a neighbour, or was until a moment ago. */
    boolean isAt(int ip) {
        return neighbours.values().stream().anyMatch(neighbour -> neighbour.ip == ip);
    }

    /** Whether only decrypted packets count from a host, because a neighbour there is encrypted. */
    boolean isEncryptedAt(int ip) {
        return neighbours.values().stream()
                .anyMatch(neighbour -> neighbour.ip == ip && neighbour.mark != 0);
    }

    /** A new map of the mark that packets from each neighbour's address must have; 0 for none. */
    Int2IntHashMap marksByIp() {
        Int2IntHashMap marks = new Int2IntHashMap(NO_NEIGHBOUR);
        neighbours
                .values()
                .forEach(one -> marks.put(one.ip, Math.max(marks.get(one.ip), one.mark)));
        return marks;
    }

    /** Whether a host is a neighbour whose connection is gone, maybe for a moment only. */
    boolean isLeaving(int ip) {
        return neighbours.values().stream()
                .anyMatch(neighbour -> neighbour.ip == ip && neighbour.isLeaving);
    }

    /**
     * Whether a host is a neighbour that carries frames, but has no route. Routes and the end of a
     * connection are reported by different threads, so either may arrive first.
     */
    boolean hasLostRoute(int ip, ForwardingSnapshot routes) {
        return neighbours.entrySet().stream()
                .anyMatch(entry ->
                        entry.getValue().ip == ip
                                && entry.getValue().carry == Carry.YES
                                && routes.nextHop(entry.getKey()) == ForwardingSnapshot.NONE);
    }

    /**
     * Adds a neighbour. If it has just left, its flows go on until we are told whether it carries.
     */
    void put(long peer, int ip, int localIp, int udpPort, int mark) {
        Neighbour neighbour = neighbours.computeIfAbsent(peer, name -> new Neighbour());
        neighbour.ip = ip;
        neighbour.localIp = localIp;
        neighbour.udpPort = udpPort;
        neighbour.mark = mark;
        neighbour.isBack = true;
    }

    void limit(long peer, int mtu) {
        Neighbour neighbour = neighbours.get(peer);
        if (neighbour != null) {
            neighbour.limit = mtu;
        }
    }

    void carry(long peer, boolean carries) {
        Neighbour neighbour = neighbours.get(peer);
        if (neighbour != null) {
            neighbour.carry = carries ? Carry.YES : Carry.NO;
            neighbour.isLeaving = false;
        }
    }

    /**
     * Notes that a neighbour has left. If it does not come back before the deadline, it is gone for
     * good.
     */
    void leave(long peer, long deadlineNanos) {
        Neighbour neighbour = neighbours.get(peer);
        if (neighbour == null) {
            return;
        }
        neighbour.isBack = false;
        if (!neighbour.isLeaving) {
            neighbour.isLeaving = true;
            neighbour.deadlineNanos = deadlineNanos;
        }
    }

    /** Has a neighbour that is leaving, and not back, be gone by now. */
    void hurry(long peer, long nowNanos) {
        Neighbour neighbour = neighbours.get(peer);
        if (neighbour != null && neighbour.isLeaving && !neighbour.isBack) {
            neighbour.deadlineNanos = nowNanos;
        }
    }

    void clear() {
        neighbours.clear();
    }

    Set<InetAddress> addresses() {
        return neighbours.values().stream()
                .map(one -> UdpAddress.inetOf(one.ip))
                .collect(Collectors.toSet());
    }

    /** Whether any neighbour is leaving. */
    boolean isAnyLeaving() {
        return neighbours.values().stream().anyMatch(neighbour -> neighbour.isLeaving);
    }

    /** Removes neighbours that have not come back in time; returns whether anything changed. */
    boolean sweep(long nowNanos) {
        boolean hasChanged = false;
        for (Iterator<Neighbour> all = neighbours.values().iterator(); all.hasNext(); ) {
            Neighbour neighbour = all.next();
            if (!neighbour.isLeaving || nowNanos - neighbour.deadlineNanos < 0) {
                continue;
            }
            hasChanged = true;
            neighbour.isLeaving = false;
            neighbour.carry = Carry.NO;
            if (!neighbour.isBack) {
                all.remove();
            }
        }
        return hasChanged;
    }

    /** The UDP ports of all neighbours. */
    List<Integer> udpPorts() {
        return neighbours.values().stream().map(Neighbour::udpPort).distinct().toList();
    }

    /** One line about each neighbour. */
    List<String> describe() {
        List<String> lines = new ArrayList<>();
        neighbours.forEach((peer, neighbour) ->
                lines.add(
                        "%012x: %s"
                                .formatted(
                                        peer, neighbour.carry == Carry.YES ? "carries" : "off")));
        return lines;
    }
}
