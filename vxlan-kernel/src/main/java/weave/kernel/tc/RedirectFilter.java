package weave.kernel.tc;

import static weave.linux.netlink.RtnetlinkConstants.TCA_KIND;
import static weave.linux.netlink.RtnetlinkConstants.TCA_OPTIONS;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.RequestWriter;
import weave.linux.netlink.Tcmsg;

/**
 * A {@code u32} filter whose actions are all {@code mirred}. The CNI plugin {@code bandwidth} uses
 * one, with the same action twice, to send a container's frames through a rate-limited {@code ifb}
 * device. It is read from the kernel so that it can be created again under another qdisc.
 */
final class RedirectFilter {
    private static final String U32 = "u32";
    private static final String MIRRED = "mirred";

    // From <linux/pkt_cls.h> and <linux/tc_act/tc_mirred.h>.
    private static final int TCA_U32_LINK = 3;
    private static final int TCA_U32_SEL = 5;
    private static final int TCA_U32_POLICE = 6;
    private static final int TCA_U32_ACT = 7;
    private static final int TCA_U32_INDEV = 8;
    private static final int TCA_U32_MARK = 10;
    private static final int TCA_ACT_KIND = 1;
    private static final int TCA_ACT_OPTIONS = 2;
    private static final int TCA_MIRRED_PARMS = 2;
    private static final int FIRST_ACTION = 1;

    /** The upper 20 bits of a {@code u32} handle name a hash table, the rest a filter in it. */
    private static final int NODE_MASK = 0xFFF;

    private final short protocol;
    private final byte[] selector;

    /** A {@code struct tc_mirred} for each action. */
    private final List<byte[]> actions;

    private RedirectFilter(short protocol, byte[] selector, List<byte[]> actions) {
        this.protocol = protocol;
        this.selector = selector;
        this.actions = actions;
    }

    /** False for the entries that the kernel lists for a priority or a hash table. */
    static boolean isFilter(NetlinkMessage message) {
        Filter filter = Filter.of(message);
        return (filter.kind().equals(U32) ? filter.handle() & NODE_MASK : filter.handle()) != 0;
    }

    /** Empty if the filter is of another kind, or has conditions or actions that would be lost. */
    static Optional<RedirectFilter> of(NetlinkMessage message) {
        if (!Filter.of(message).kind().equals(U32)) {
            return Optional.empty();
        }
        AttributeReader options = message.attributes(Tcmsg.SIZE);
        if (!seek(options, TCA_OPTIONS)) {
            return Optional.empty();
        }
        byte[] selector = null;
        List<byte[]> actions = List.of();
        for (AttributeReader option = options.nested(); option.next(); ) {
            switch (option.type()) {
                case TCA_U32_SEL -> selector = option.asBytes();
                case TCA_U32_ACT -> actions = allMirred(option.nested());
                case TCA_U32_LINK, TCA_U32_POLICE, TCA_U32_INDEV, TCA_U32_MARK -> {
                    return Optional.empty();
                }
                default -> {}
            }
        }
        short protocol = (short) Tcmsg.tcm_info(message.memory(), message.body(Tcmsg.SIZE));
        return selector == null || actions.isEmpty()
                ? Optional.empty()
                : Optional.of(new RedirectFilter(protocol, selector, actions));
    }

    /** Empty if the list has another kind of action. */
    private static List<byte[]> allMirred(AttributeReader list) {
        List<byte[]> actions = new ArrayList<>();
        while (list.next()) {
            Optional<byte[]> action = mirred(list.nested());
            if (action.isEmpty()) {
                return List.of();
            }
            actions.add(action.get());
        }
        return actions;
    }

    private static Optional<byte[]> mirred(AttributeReader action) {
        if (!seek(action, TCA_ACT_KIND)
                || !action.asString().equals(MIRRED)
                || !seek(action, TCA_ACT_OPTIONS)) {
            return Optional.empty();
        }
        AttributeReader options = action.nested();
        if (!seek(options, TCA_MIRRED_PARMS)) {
            return Optional.empty();
        }
        byte[] parameters = options.asBytes();
        // The first field is the action's index: 0 has the kernel create a new action.
        ByteBuffer.wrap(parameters).order(ByteOrder.nativeOrder()).putInt(0);
        return Optional.of(parameters);
    }

    private static boolean seek(AttributeReader attributes, int type) {
        while (attributes.next()) {
            if (attributes.type() == type) {
                return true;
            }
        }
        return false;
    }

    /** The {@code tcm_info} of this filter at another priority. */
    int info(int priority) {
        return priority << Short.SIZE | Short.toUnsignedInt(protocol);
    }

    /** Appends the filter's attributes to a request that creates it. */
    RequestWriter appendTo(RequestWriter request) {
        return request.putString(TCA_KIND, U32)
                .putNested(
                        TCA_OPTIONS,
                        options ->
                                options.putBytes(TCA_U32_SEL, selector)
                                        .putNested(TCA_U32_ACT, this::appendActions));
    }

    private void appendActions(RequestWriter list) {
        int order = FIRST_ACTION;
        for (byte[] parameters : actions) {
            list.putNested(order++, action -> appendMirred(action, parameters));
        }
    }

    private static void appendMirred(RequestWriter action, byte[] parameters) {
        action.putString(TCA_ACT_KIND, MIRRED)
                .putNested(
                        TCA_ACT_OPTIONS, options -> options.putBytes(TCA_MIRRED_PARMS, parameters));
    }
}
