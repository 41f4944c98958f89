package weave.kernel.tc;

import static weave.linux.netlink.RtnetlinkConstants.TCA_KIND;
import static weave.linux.netlink.RtnetlinkConstants.TCA_OPTIONS;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.RequestWriter;
import weave.linux.netlink.Tcmsg;

/**
 * A {@code u32} filter whose only action is {@code mirred}. The CNI plugin {@code bandwidth} uses
 * one to send a container's frames through a rate-limited {@code ifb} device. It is read from the
 * kernel so that it can be created again under another qdisc.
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
    private final byte[] action;

    private RedirectFilter(short protocol, byte[] selector, byte[] action) {
        this.protocol = protocol;
        this.selector = selector;
        this.action = action;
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
        Optional<byte[]> action = Optional.empty();
        for (AttributeReader option = options.nested(); option.next(); ) {
            switch (option.type()) {
                case TCA_U32_SEL -> selector = option.asBytes();
                case TCA_U32_ACT -> action = onlyMirred(option.nested());
                case TCA_U32_LINK, TCA_U32_POLICE, TCA_U32_INDEV, TCA_U32_MARK -> {
                    return Optional.empty();
                }
                default -> {}
            }
        }
        short protocol = (short) Tcmsg.tcm_info(message.memory(), message.body(Tcmsg.SIZE));
        return selector == null || action.isEmpty()
                ? Optional.empty()
                : Optional.of(new RedirectFilter(protocol, selector, action.get()));
    }

    /** Returns the {@code struct tc_mirred} of a list that has no other action. */
    private static Optional<byte[]> onlyMirred(AttributeReader actions) {
        if (!actions.next()) {
            return Optional.empty();
        }
        AttributeReader first = actions.nested();
        if (actions.next()
                || !seek(first, TCA_ACT_KIND)
                || !first.asString().equals(MIRRED)
                || !seek(first, TCA_ACT_OPTIONS)) {
            return Optional.empty();
        }
        AttributeReader options = first.nested();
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

    private void appendActions(RequestWriter actions) {
        actions.putNested(
                FIRST_ACTION,
                first ->
                        first.putString(TCA_ACT_KIND, MIRRED)
                                .putNested(
                                        TCA_ACT_OPTIONS,
                                        options -> options.putBytes(TCA_MIRRED_PARMS, action)));
    }
}
