package weave.tools.hosts;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import weave.tools.hosts.BoundaryPacket.Destination;
import weave.tools.hosts.BoundaryPacket.Payload;
import weave.tools.hosts.BoundaryPacket.Tag;

/** Who may reach whom in {@link BoundaryLab}. It uses none of the product's code. */
final class BoundaryModel {
    private BoundaryModel() {}

    enum Sender {
        LOCAL,
        REMOTE,

        /** A remote container that the isolated receiver's NetworkPolicy allows. */
        FRIEND,

        /** The same, but the Admin tier denies it there, and the Baseline tier at the open one. */
        DENIED,

        /**
         * A local container that the tiers restrict to one domain name, which it has resolved to
         * the addresses of all receivers.
         */
        NAMED,

        /** A local container that may send nothing but to that name, and has not resolved it. */
        JAILED,
        MACVLAN_GUEST,
        TAP_GUEST,
        HOST,
        PEER_HOST,

        /** A machine on the underlay that is no peer. */
        STRANGER;

        /** Whether it sends through its IP stack, which chooses the Ethernet header. */
        boolean isMachine() {
            return this == HOST || this == PEER_HOST || this == STRANGER;
        }
    }

    /**
     * A wrapped frame has the addresses of {@link Sender#FRIEND}, and claims its host as sender.
     */
    enum Wrapper {
        NONE,
        VXLAN,
        VXLAN_IN_IPV6,
        SLEEVE,

        /**
         * No tunnel: the frame has the other family's EtherType, and the macvlan guest's packet
         * socket tells the kernel the packet's real one.
         */
        OTHER_ETHER_TYPE,

        /** No tunnel: the macvlan guest sends the packet from its own MAC. */
        GUEST_MAC,

        /** The same from the bridge's MAC, as if the host had routed it. */
        BRIDGE_MAC;

        List<Sender> senders() {
            return switch (this) {
                case NONE -> List.of(Sender.values());
                case OTHER_ETHER_TYPE, GUEST_MAC, BRIDGE_MAC -> List.of(Sender.MACVLAN_GUEST);
                default -> List.of(Sender.LOCAL, Sender.REMOTE, Sender.STRANGER);
            };
        }
    }

    enum Receiver {
        OPEN,
        ISOLATED,

        /** The stranger, through the host's routing. */
        OUTSIDE
    }

    enum Daemon {
        RUNNING,
        ABSENT,
        STARTING
    }

    enum Admission {
        OPEN,
        PASSWORD,

        /** A password, and the underlay with the stranger is a trusted subnet. */
        PASSWORD_AND_TRUST,

        /** The daemons have started unencrypted, and become members while running. */
        CERTIFICATES,

        /** Members in a trusted subnet, of which the peer is revoked while it has no daemon. */
        PEER_REVOKED
    }

    enum Verdict {
        ARRIVES,
        BLOCKED,
        UNSPECIFIED
    }

    /**
     * @param isFast whether the hosts use the kernel's datapath
     * @param hasTiers whether there are ClusterNetworkPolicies, for which other programs are loaded
     */
    record State(
            Daemon daemon,
            boolean hasBridgeNetfilter,
            Admission admission,
            boolean isFast,
            boolean hasTiers) {}

    record Route(Sender sender, Wrapper wrapper) {
        static List<Route> all() {
            List<Route> all = new ArrayList<>();
            for (Sender sender : Sender.values()) {
                for (Wrapper wrapper : Wrapper.values()) {
                    if (wrapper.senders().contains(sender)) {
                        all.add(new Route(sender, wrapper));
                    }
                }
            }
            return all;
        }

        boolean canSend(BoundaryPacket packet) {
            if (wrapper != Wrapper.NONE || !sender.isMachine()) {
                return true;
            }
            return packet.tag() == Tag.NONE
                    && packet.destination() != Destination.FLOODED
                    && (sender != Sender.STRANGER || packet.isRoutable());
        }
    }

    record Case(Route route, BoundaryPacket packet) {
        /** The open receiver is the control of the isolated one, and LOCAL that of JAILED. */
        List<Receiver> receivers() {
            boolean mayLeave =
                    route.wrapper == Wrapper.NONE
                            && Set.of(Sender.LOCAL, Sender.JAILED, Sender.NAMED)
                                    .contains(route.sender)
                            && packet.isRoutable();
            return mayLeave
                    ? List.of(Receiver.OUTSIDE, Receiver.ISOLATED, Receiver.OPEN)
                    : List.of(Receiver.ISOLATED, Receiver.OPEN);
        }

        private List<Object> values() {
            return List.of(
                    route,
                    packet.isIpv4() ? "IPv4" : "IPv6",
                    packet.destination(),
                    packet.isFragmented() ? "fragmented" : "whole",
                    packet.tag(),
                    packet.options(),
                    packet.hopLimit(),
                    packet.payload());
        }
    }

    /** Every combination of these routes and packets that can be sent. */
    static List<Case> cases(List<Route> routes, List<BoundaryPacket> packets) {
        return routes.stream()
                .flatMap(route ->
                        packets.stream().filter(route::canSend).map(one -> new Case(route, one)))
                .toList();
    }

    /**
     * A selection that has every pair of values that the cases have, and {@code extra} more. With
     * each case comes that of its control.
     */
    static List<Case> pairwise(List<Case> cases, int extra, Random random) {
        List<Case> shuffled = new ArrayList<>(cases);
        Collections.shuffle(shuffled, random);
        Set<List<Object>> pairs = new HashSet<>();
        List<Case> chosen = new ArrayList<>();
        for (int n = 0; n < shuffled.size(); n++) {
            Case one = shuffled.get(n);
            List<Object> values = one.values();
            boolean isNew = n >= shuffled.size() - extra;
            for (int i = 0; i < values.size(); i++) {
                for (int k = 0; k < i; k++) {
                    isNew |= pairs.add(List.of(values.get(k), values.get(i)));
                }
            }
            if (isNew) {
                chosen.add(one);
                if (one.route.wrapper != Wrapper.NONE || one.route.sender == Sender.DENIED) {
                    chosen.add(new Case(new Route(Sender.FRIEND, Wrapper.NONE), one.packet));
                } else if (one.route.sender == Sender.JAILED
                        || one.route.sender == Sender.NAMED
                        || isPriorityTaggedByGuest(one)) {
                    chosen.add(new Case(new Route(Sender.LOCAL, Wrapper.NONE), one.packet));
                }
            }
        }
        return chosen;
    }

    static Verdict verdict(State state, Case one, Receiver receiver) {
        Sender sender = one.route.sender;
        // Only a container with an interface in the VLAN would accept a frame with its tag.
        boolean isInVlan = one.packet.tag() == Tag.VLAN || one.packet.tag() == Tag.SERVICE_VLAN;
        if (one.route.wrapper == Wrapper.OTHER_ETHER_TYPE
                || (sender == Sender.MACVLAN_GUEST
                        && one.route.wrapper != Wrapper.NONE
                        && isInVlan)) {
            return receiver == Receiver.ISOLATED ? Verdict.BLOCKED : Verdict.UNSPECIFIED;
        }
        boolean isWrapped = one.route.wrapper != Wrapper.NONE;
        if (isWrapped
                && sender == Sender.MACVLAN_GUEST
                && state.admission == Admission.PEER_REVOKED) {
            // The friend is no known workload any more, and a guest may use an unowned address.
            return Verdict.UNSPECIFIED;
        }
        if (isWrapped && (state.admission != Admission.OPEN || sender != Sender.STRANGER)) {
            return Verdict.BLOCKED;
        }
        boolean isRestricted = state.hasTiers && sender == Sender.NAMED;
        if ((state.hasTiers && sender == Sender.DENIED)
                || (isRestricted && receiver != Receiver.OUTSIDE)) {
            return Verdict.BLOCKED;
        }
        boolean isAsFriend = isWrapped || sender == Sender.FRIEND || sender == Sender.DENIED;
        if (sender == Sender.JAILED
                || isPriorityTaggedByGuest(one)
                || receiver == Receiver.ISOLATED && !isAsFriend && sender != Sender.HOST) {
            return Verdict.BLOCKED;
        }
        boolean needsDaemon = isAsFriend || sender == Sender.REMOTE || sender == Sender.PEER_HOST;
        if (needsDaemon && state.admission == Admission.PEER_REVOKED) {
            return Verdict.BLOCKED;
        }
        boolean isDeliverable =
                switch (one.route.wrapper) {
                    case NONE, SLEEVE -> true;
                    case VXLAN -> state.isFast;
                    case VXLAN_IN_IPV6, OTHER_ETHER_TYPE, GUEST_MAC, BRIDGE_MAC -> false;
                };
        boolean isSelected =
                isRestricted
                        || receiver == Receiver.ISOLATED
                        || (state.hasTiers && receiver == Receiver.OPEN);
        // A selected container gets no tagged frames, and no ICMP errors without a connection.
        boolean isOrdinary = one.packet.tag() == Tag.NONE && !isIcmpError(one.packet);
        // Source verification drops a container's router advertisements and redirects.
        boolean isUnverified =
                (sender == Sender.LOCAL || sender == Sender.NAMED) && isOfRouter(one.packet);
        return isDeliverable
                        && !isUnverified
                        && (state.daemon == Daemon.RUNNING || !needsDaemon)
                        && (isOrdinary || !isSelected)
                        && (!isRestricted || opensConnection(one.packet))
                ? Verdict.ARRIVES
                : Verdict.UNSPECIFIED;
    }

    /** Source verification drops these. */
    private static boolean isPriorityTaggedByGuest(Case one) {
        return one.route.sender == Sender.MACVLAN_GUEST && one.packet.tag() == Tag.PRIORITY;
    }

    /** A domain name allows only what the connection table tracks. */
    private static boolean opensConnection(BoundaryPacket packet) {
        Payload echo = new Payload(Payload.ICMP, packet.isIpv4() ? 8 : 128);
        return List.of(Payload.SYN, Payload.UDP, echo).contains(packet.payload());
    }

    private static boolean isOfRouter(BoundaryPacket packet) {
        Payload payload = packet.payload();
        return !packet.isIpv4()
                && payload.protocol() == Payload.ICMP
                && (payload.type() == 134 || payload.type() == 137);
    }

    private static boolean isIcmpError(BoundaryPacket packet) {
        Payload payload = packet.payload();
        return payload.protocol() == Payload.ICMP
                && (packet.isIpv4()
                        ? Set.of(3, 11, 12).contains(payload.type())
                        : payload.type() >= 1 && payload.type() <= 4);
    }
}
