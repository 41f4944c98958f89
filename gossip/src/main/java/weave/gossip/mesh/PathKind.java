package weave.gossip.mesh;

import java.util.Locale;

/** How a connection came about. Both ends know the same kind. See docs/protocol/traversal.md. */
public enum PathKind {
    /** Dialled at the address of a direct peer, or at one from the topology. */
    ORDINARY(1),
    /** Dialled at the address of one of the peer's interfaces. */
    PRIVATE(0),
    /** Dialled at an address that the peer advertises. */
    ADVERTISED(1),
    /** Opened by both ends at once, through their NATs. */
    PUNCHED(2);

    private final int cost;

    PathKind(int cost) {
        this.cost = cost;
    }

    /** Whether a connection of this kind replaces one of the other kind. */
    public boolean isPreferredTo(PathKind other) {
        return cost < other.cost;
    }

    /** The kind as status pages show it, such as {@code punched}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
