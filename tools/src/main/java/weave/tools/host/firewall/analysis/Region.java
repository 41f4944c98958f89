package weave.tools.host.firewall.analysis;

import weave.tools.host.firewall.rules.Match.Side;

/** The packets that have one of these sources and one of these destinations. */
record Region(AddressSet sources, AddressSet destinations) {
    static final Region ALL = new Region(AddressSet.ALL, AddressSet.ALL);

    static Region of(Side side, AddressSet addresses) {
        return side == Side.SOURCE
                ? new Region(addresses, AddressSet.ALL)
                : new Region(AddressSet.ALL, addresses);
    }

    Region intersect(Region other) {
        return new Region(
                sources.intersect(other.sources), destinations.intersect(other.destinations));
    }

    boolean isEmpty() {
        return sources.isEmpty() || destinations.isEmpty();
    }

    /** The number of intervals in both sets. */
    int complexity() {
        return (sources.bounds().size() + destinations.bounds().size()) / 2;
    }
}
