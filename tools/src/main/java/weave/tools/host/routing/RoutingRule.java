package weave.tools.host.routing;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;
import static weave.linux.route.FibRuleConstants.FIB_RULE_INVERT;
import static weave.linux.route.FibRuleConstants.FRA_DPORT_RANGE;
import static weave.linux.route.FibRuleConstants.FRA_DSCP;
import static weave.linux.route.FibRuleConstants.FRA_DST;
import static weave.linux.route.FibRuleConstants.FRA_FWMARK;
import static weave.linux.route.FibRuleConstants.FRA_FWMASK;
import static weave.linux.route.FibRuleConstants.FRA_GOTO;
import static weave.linux.route.FibRuleConstants.FRA_IIFNAME;
import static weave.linux.route.FibRuleConstants.FRA_IP_PROTO;
import static weave.linux.route.FibRuleConstants.FRA_L3MDEV;
import static weave.linux.route.FibRuleConstants.FRA_OIFNAME;
import static weave.linux.route.FibRuleConstants.FRA_PRIORITY;
import static weave.linux.route.FibRuleConstants.FRA_SPORT_RANGE;
import static weave.linux.route.FibRuleConstants.FRA_SRC;
import static weave.linux.route.FibRuleConstants.FRA_SUPPRESS_PREFIXLEN;
import static weave.linux.route.FibRuleConstants.FRA_TABLE;
import static weave.linux.route.FibRuleConstants.FRA_UID_RANGE;
import static weave.linux.route.FibRuleConstants.FR_ACT_GOTO;
import static weave.linux.route.FibRuleConstants.FR_ACT_TO_TBL;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Predicate;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.route.FibEntry;
import weave.linux.netlink.Rtmsg;
import weave.tools.support.ShellWord;

/**
 * A rule of {@code ip rule}. The kernel does not report which rule a lookup has used, so the
 * selectors are evaluated here, but only to name the cause of the kernel's result.
 */
final class RoutingRule {
    private final List<Selector> selectors = new ArrayList<>();
    private final boolean isInverted;
    private final int action;
    private Cidr from;
    private Cidr to;
    private long priority;
    private long target;
    private int table;
    private int mark;
    private int mask;
    private int suppressedLength = -1;

    private record Selector(String text, Predicate<RouteQuery> test) {}

    /** {@code struct fib_rule_hdr} has the layout of {@code rtmsg}, with the action as its type. */
    RoutingRule(NetlinkMessage message) {
        long body = message.body(Rtmsg.SIZE);
        int family = Rtmsg.rtm_family(message.memory(), body);
        int fromLength = Rtmsg.rtm_src_len(message.memory(), body);
        int toLength = Rtmsg.rtm_dst_len(message.memory(), body);
        isInverted = (Rtmsg.rtm_flags(message.memory(), body) & FIB_RULE_INVERT) != 0;
        action = Rtmsg.rtm_type(message.memory(), body);
        from = new Cidr(FibEntry.anyAddress(family), 0);
        to = from;
        AttributeReader attributes = message.attributes(Rtmsg.SIZE);
        while (attributes.next()) {
            switch (attributes.type()) {
                case FRA_SRC -> from = FibRoute.prefix(family, attributes.asAddress(), fromLength);
                case FRA_DST -> to = FibRoute.prefix(family, attributes.asAddress(), toLength);
                case FRA_PRIORITY -> priority = Integer.toUnsignedLong(attributes.asInt());
                case FRA_GOTO -> target = Integer.toUnsignedLong(attributes.asInt());
                case FRA_TABLE -> table = attributes.asInt();
                case FRA_FWMARK -> mark = attributes.asInt();
                case FRA_FWMASK -> mask = attributes.asInt();
                case FRA_SUPPRESS_PREFIXLEN -> suppressedLength = attributes.asInt();
                default -> selector(attributes).ifPresent(selectors::add);
            }
        }
        if (mask != 0) {
            String text =
                    "fwmark 0x%x".formatted(mark) + (mask == -1 ? "" : "/0x%x".formatted(mask));
            selectors.add(new Selector(text, query -> ((query.mark() ^ mark) & mask) == 0));
        }
        int tos = Rtmsg.rtm_tos(message.memory(), body);
        if (tos != 0) {
            selectors.add(new Selector("tos 0x%02x".formatted(tos), _ -> false));
        }
    }

    private static Optional<Selector> selector(AttributeReader attribute) {
        return Optional.ofNullable(
                switch (attribute.type()) {
                    case FRA_IIFNAME -> input(attribute.asString());
                    case FRA_OIFNAME ->
                            new Selector("oif " + ShellWord.of(attribute.asString()), _ -> false);
                    case FRA_L3MDEV -> new Selector("l3mdev", _ -> false);
                    case FRA_DSCP -> {
                        int dscp = attribute.asByte();
                        yield new Selector("dscp " + dscp, _ -> dscp == 0);
                    }
                    case FRA_IP_PROTO -> {
                        int protocol = attribute.asByte();
                        yield new Selector(
                                "ipproto " + protocol, one -> one.protocol() == protocol);
                    }
                    case FRA_UID_RANGE -> users(attribute);
                    case FRA_SPORT_RANGE -> ports(attribute, true);
                    case FRA_DPORT_RANGE -> ports(attribute, false);
                    default -> null;
                });
    }

    private static Selector input(String name) {
        return new Selector(
                "iif " + ShellWord.of(name),
                query -> query.input().map(Link::name).orElse("lo").equals(name));
    }

    /** Lookups are those of root. */
    private static Selector users(AttributeReader attribute) {
        long at = attribute.structure(2L * Integer.BYTES);
        long first = Integer.toUnsignedLong(attribute.memory().get(JAVA_INT_UNALIGNED, at));
        int last = attribute.memory().get(JAVA_INT_UNALIGNED, at + Integer.BYTES);
        String text = "uidrange " + first + "-" + Integer.toUnsignedString(last);
        return new Selector(text, _ -> first == 0);
    }

    private static Selector ports(AttributeReader attribute, boolean isSource) {
        long at = attribute.structure(2L * Short.BYTES);
        int first = Short.toUnsignedInt(attribute.memory().get(JAVA_SHORT_UNALIGNED, at));
        int last =
                Short.toUnsignedInt(attribute.memory().get(JAVA_SHORT_UNALIGNED, at + Short.BYTES));
        return new Selector(
                (isSource ? "sport " : "dport ") + first + (first == last ? "" : "-" + last),
                query -> {
                    int port = isSource ? query.sourcePort() : query.destinationPort();
                    return first <= port && port <= last;
                });
    }

    long priority() {
        return priority;
    }

    Cidr to() {
        return to;
    }

    int mark() {
        return mark;
    }

    /** The priority that it jumps to. */
    Optional<Long> jump() {
        return Optional.of(target).filter(_ -> action == FR_ACT_GOTO);
    }

    /** The actions that discard have the numbers of the route types. */
    boolean discards() {
        return RouteType.of(action).discards();
    }

    boolean looksUp(int routingTable) {
        return action == FR_ACT_TO_TBL && table == routingTable;
    }

    boolean suppresses(FibRoute route) {
        return !route.type().discards() && route.destination().prefixLength() <= suppressedLength;
    }

    boolean selectsByDestinationOnly() {
        return from.prefixLength() == 0 && selectors.isEmpty();
    }

    boolean matches(RouteQuery query) {
        boolean isSelected =
                query.source()
                                .map(source -> Cidr.ofOne(source).isWithin(from))
                                .orElse(from.network().address().isAnyLocalAddress())
                        && Cidr.ofOne(query.destination()).isWithin(to)
                        && selectors.stream().allMatch(selector -> selector.test.test(query));
        return isSelected != isInverted;
    }

    /** The arguments of {@code ip rule add} after the priority. */
    String text() {
        StringJoiner words = new StringJoiner(" ", isInverted ? "not " : "", "");
        words.add("from " + (from.prefixLength() == 0 ? "all" : from));
        if (to.prefixLength() != 0) {
            words.add("to " + to);
        }
        selectors.forEach(selector -> words.add(selector.text));
        words.add(
                switch (action) {
                    case FR_ACT_TO_TBL -> "lookup " + FibRoute.tableName(table);
                    case FR_ACT_GOTO -> "goto " + target;
                    default -> discards() ? RouteType.of(action).keyword() : "nop";
                });
        if (suppressedLength >= 0) {
            words.add("suppress_prefixlength " + suppressedLength);
        }
        return words.toString();
    }
}
