package weave.tools.host.routing;

import java.util.Locale;

/** The kernel's {@code RTN_} constants, in the order of their values. */
enum RouteType {
    UNSPEC,
    UNICAST,
    LOCAL,
    BROADCAST,
    ANYCAST,
    MULTICAST,
    BLACKHOLE,
    UNREACHABLE,
    PROHIBIT,
    THROW;

    static RouteType of(int number) {
        return number < values().length ? values()[number] : UNSPEC;
    }

    boolean discards() {
        return this == BLACKHOLE || this == UNREACHABLE || this == PROHIBIT;
    }

    /** As {@code ip} spells it. */
    String keyword() {
        return name().toLowerCase(Locale.ROOT);
    }
}
