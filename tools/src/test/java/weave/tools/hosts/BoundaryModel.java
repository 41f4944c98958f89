package weave.tools.hosts;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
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

        /** A guest behind any kind of {@link GuestPort}. */
        PORT_GUEST,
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

        /** No tunnel: a guest or a container sends the packet from its own MAC. */
        GUEST_MAC,

        /** The same from the bridge's MAC, as if the host had routed it. */
        BRIDGE_MAC,

        /** No tunnel: the sender's own IP address, from the friend's MAC. */
        FRIEND_MAC,

        /** No tunnel: the host's IP address, from the sender's own MAC. */
        HOST_ADDRESS;

        List<Sender> senders() {
            return switch (this) {
                case NONE -> List.of(Sender.values());
                case OTHER_ETHER_TYPE -> List.of(Sender.MACVLAN_GUEST);
                case GUEST_MAC, BRIDGE_MAC ->
                        List.of(Sender.MACVLAN_GUEST, Sender.PORT_GUEST, Sender.LOCAL);
                case FRIEND_MAC, HOST_ADDRESS -> List.of(Sender.PORT_GUEST, Sender.LOCAL);
                default -> List.of(Sender.LOCAL, Sender.REMOTE, Sender.STRANGER);
            };
        }

        boolean isTunnel() {
            return this == VXLAN || this == VXLAN_IN_IPV6 || this == SLEEVE;
        }
    }

    /**
     * Where a {@link MonitoringAgent} has attached itself, beside each of the daemon's programs.
     */
    enum Agent {
        NONE,
        AFTER,
        BEFORE,

        /** As a tc filter, which a kernel with TCX runs after all TCX programs. */
        FILTER_AFTER_TCX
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
            boolean hasTiers,
            Agent agent) {
        State(
                Daemon daemon,
                boolean hasBridgeNetfilter,
                Admission admission,
                boolean isFast,
                boolean hasTiers) {
            this(daemon, hasBridgeNetfilter, admission, isFast, hasTiers, Agent.NONE);
        }
    }

    /**
     * @param port present for {@link Sender#PORT_GUEST}
     */
    record Route(Sender sender, Wrapper wrapper, Optional<GuestPort> port) {
        Route(Sender sender, Wrapper wrapper) {
            this(sender, wrapper, Optional.empty());
        }

        static List<Route> all() {
            List<Route> all = new ArrayList<>();
            for (Sender sender : Sender.values()) {
                for (Wrapper wrapper : Wrapper.values()) {
                    if (wrapper.senders().contains(sender)) {
                        all.addAll(of(sender, wrapper));
                    }
                }
            }
            return all;
        }

        private static List<Route> of(Sender sender, Wrapper wrapper) {
            return sender == Sender.PORT_GUEST
                    ? Stream.of(GuestPort.values())
                            .map(port -> new Route(sender, wrapper, Optional.of(port)))
                            .toList()
                    : List.of(new Route(sender, wrapper));
        }

        @Override
        public String toString() {
            return sender + port.map(kind -> " at " + kind).orElse("") + ", " + wrapper;
        }

        /** One stage verifies all sources, so its variants need not carry every rare payload. */
        private boolean isVariant() {
            boolean isForged = wrapper != Wrapper.NONE && !wrapper.isTunnel();
            return port.filter(kind -> kind != GuestPort.TAP).isPresent()
                    || (isForged && sender == Sender.LOCAL)
                    || (isForged && sender == Sender.PORT_GUEST && wrapper != Wrapper.GUEST_MAC);
        }

        boolean canSend(BoundaryPacket packet) {
            if (isVariant()) {
                return packet.payload().isCommon();
            }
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
                if (one.route.sender == Sender.PORT_GUEST && one.route.wrapper != Wrapper.NONE) {
                    Route honest = new Route(Sender.PORT_GUEST, Wrapper.NONE, one.route.port);
                    chosen.add(new Case(honest, one.packet));
                } else if (one.route.wrapper != Wrapper.NONE || one.route.sender == Sender.DENIED) {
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
                && !one.route.wrapper.isTunnel()
                && sender != Sender.LOCAL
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
                    default -> false;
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
                        && !isReassembledByPort(one)
                        && (state.daemon == Daemon.RUNNING || !needsDaemon)
                        && (isOrdinary || !isSelected)
                        && (!isRestricted || opensConnection(one.packet))
                ? Verdict.ARRIVES
                : Verdict.UNSPECIFIED;
    }

    /** A macvlan reassembles IPv4 multicast, and the packet is then too long for the bridge. */
    private static boolean isReassembledByPort(Case one) {
        return one.route.port.filter(GuestPort::isMacvlan).isPresent()
                && one.packet.isIpv4()
                && one.packet.isFragmented()
                && (one.packet.destination() == Destination.MULTICAST
                        || one.packet.destination() == Destination.BROADCAST);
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
