package weave.kernel.odp;

import static weave.linux.openvswitch.OpenvswitchConstants.OVS_ACTION_ATTR_CHECK_PKT_LEN;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_ACTION_ATTR_OUTPUT;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_ACTION_ATTR_SET;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_CHECK_PKT_LEN_ATTR_PKT_LEN;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_SKB_MARK;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_TUNNEL;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_TUNNEL_KEY_ATTR_DONT_FRAGMENT;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_TUNNEL_KEY_ATTR_ID;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_TUNNEL_KEY_ATTR_IPV4_DST;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_TUNNEL_KEY_ATTR_IPV4_SRC;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_TUNNEL_KEY_ATTR_TOS;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_TUNNEL_KEY_ATTR_TTL;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.RequestWriter;
import weave.linux.openvswitch.OpenvswitchConstants;

/**
 * Something to be done with a frame. A list of actions is done in its order; an empty one drops the
 * frame.
 */
public sealed interface FlowAction {
    /** The time to live of every packet that carries a frame. */
    int TTL = 64;

    /** Appends the action to a request. */
    void write(RequestWriter request);

    /** Sends the frame out of a vport. */
    record Output(int port) implements FlowAction {
        @Override
        public void write(RequestWriter request) {
            request.putInt(OVS_ACTION_ATTR_OUTPUT, port);
        }
    }

    /**
     * Sends the frame out of one of two vports. For a GSO frame its segments' length counts.
     *
     * @param lengthMax of the frames for {@code port}
     */
    record OutputByLength(int lengthMax, int port, int portForLonger) implements FlowAction {
        @Override
        public void write(RequestWriter request) {
            request.putNested(
                    OVS_ACTION_ATTR_CHECK_PKT_LEN,
                    check ->
                            check.putShort(OVS_CHECK_PKT_LEN_ATTR_PKT_LEN, lengthMax)
                                    .putNested(
                                            OpenvswitchConstants
                                                    .OVS_CHECK_PKT_LEN_ATTR_ACTIONS_IF_GREATER,
                                            new Output(portForLonger)::write)
                                    .putNested(
                                            OpenvswitchConstants
                                                    .OVS_CHECK_PKT_LEN_ATTR_ACTIONS_IF_LESS_EQUAL,
                                            new Output(port)::write));
        }
    }

    /** The vports to which the action may send the frame. */
    default IntStream ports() {
        return switch (this) {
            case Output output -> IntStream.of(output.port);
            case OutputByLength output -> IntStream.of(output.port, output.portForLonger);
            case SetTunnel _, SetMark _ -> IntStream.empty();
        };
    }

    /**
     * Says in what VXLAN the frame is to be sent. The packet must not be fragmented.
     *
     * @param id the network identifier, 24 bits
     * @param destination an IPv4 address
     * @param source our IPv4 address; 0 if the kernel's routes decide it
     * @param tos the outer DSCP in the upper six bits; the kernel adds the ECN field
     */
    record SetTunnel(int id, int destination, int source, int tos) implements FlowAction {
        @Override
        public void write(RequestWriter request) {
            request.putNested(
                    OVS_ACTION_ATTR_SET,
                    set -> set.putNested(OVS_KEY_ATTR_TUNNEL, this::writeTunnel));
        }

        private void writeTunnel(RequestWriter tunnel) {
            tunnel.putNetworkLong(OVS_TUNNEL_KEY_ATTR_ID, id);
            if (source != 0) {
                tunnel.putNetworkInt(OVS_TUNNEL_KEY_ATTR_IPV4_SRC, source);
            }
            if (tos != 0) {
                tunnel.putByte(OVS_TUNNEL_KEY_ATTR_TOS, tos);
            }
            tunnel.putNetworkInt(OVS_TUNNEL_KEY_ATTR_IPV4_DST, destination)
                    .putByte(OVS_TUNNEL_KEY_ATTR_TTL, TTL)
                    .putFlag(OVS_TUNNEL_KEY_ATTR_DONT_FRAGMENT);
        }
    }

    /**
     * Sets the mark by which the host's rules and policies recognise the packet.
     *
     * @param mark 0 for none
     */
    record SetMark(int mark) implements FlowAction {
        @Override
        public void write(RequestWriter request) {
            request.putNested(OVS_ACTION_ATTR_SET, set -> set.putInt(OVS_KEY_ATTR_SKB_MARK, mark));
        }
    }

    /**
     * Reads the actions of a flow.
     *
     * @return empty if there is any other action among them
     */
    static Optional<List<FlowAction>> read(AttributeReader attributes) {
        List<FlowAction> actions = new ArrayList<>();
        while (attributes.next()) {
            Optional<FlowAction> action =
                    switch (attributes.type()) {
                        case OVS_ACTION_ATTR_OUTPUT -> Optional.of(new Output(attributes.asInt()));
                        case OVS_ACTION_ATTR_SET -> readSet(attributes.nested());
                        case OVS_ACTION_ATTR_CHECK_PKT_LEN -> readCheck(attributes.nested());
                        default -> Optional.empty();
                    };
            if (action.isEmpty()) {
                return Optional.empty();
            }
            actions.add(action.get());
        }
        return Optional.of(List.copyOf(actions));
    }

    private static Optional<FlowAction> readCheck(AttributeReader check) {
        int length = 0;
        List<FlowAction> longer = List.of();
        List<FlowAction> others = List.of();
        while (check.next()) {
            switch (check.type()) {
                case OVS_CHECK_PKT_LEN_ATTR_PKT_LEN -> length = check.asShort() & 0xFFFF;
                case OpenvswitchConstants.OVS_CHECK_PKT_LEN_ATTR_ACTIONS_IF_GREATER ->
                        longer = read(check.nested()).orElse(List.of());
                default -> others = read(check.nested()).orElse(List.of());
            }
        }
        return longer.size() == 1
                        && others.size() == 1
                        && longer.getFirst() instanceof Output forLonger
                        && others.getFirst() instanceof Output output
                ? Optional.of(new OutputByLength(length, output.port, forLonger.port))
                : Optional.empty();
    }

    private static Optional<FlowAction> readSet(AttributeReader set) {
        if (!set.next()) {
            return Optional.empty();
        }
        return switch (set.type()) {
            case OVS_KEY_ATTR_SKB_MARK -> Optional.of(new SetMark(set.asInt()));
            case OVS_KEY_ATTR_TUNNEL -> readTunnel(set.nested());
            default -> Optional.empty();
        };
    }

    private static Optional<FlowAction> readTunnel(AttributeReader tunnel) {
        long id = 0;
        int destination = 0;
        int source = 0;
        int tos = 0;
        boolean isOurs = true;
        boolean isWhole = false;
        while (tunnel.next()) {
            switch (tunnel.type()) {
                case OVS_TUNNEL_KEY_ATTR_ID -> id = tunnel.asNetworkLong();
                case OVS_TUNNEL_KEY_ATTR_IPV4_DST -> destination = tunnel.asNetworkInt();
                case OVS_TUNNEL_KEY_ATTR_IPV4_SRC -> source = tunnel.asNetworkInt();
                case OVS_TUNNEL_KEY_ATTR_TOS -> tos = tunnel.asByte() & 0xFF;
                case OVS_TUNNEL_KEY_ATTR_TTL -> isOurs &= tunnel.asByte() == TTL;
                case OVS_TUNNEL_KEY_ATTR_DONT_FRAGMENT -> isWhole = true;
                default -> isOurs = false;
            }
        }
        return isOurs && isWhole
                ? Optional.of(new SetTunnel((int) id, destination, source, tos))
                : Optional.empty();
    }
}
