package weave.gossip.topology;

/** Computes the routes from what is known of the mesh at one moment. */
public final class RouteCalculator {
    private RouteCalculator() {}

    /** The routes at this moment. They do not follow later changes of {@code peers}. */
    public static Routes calculate(Peers peers) {
        return new Routes(peers.links(), peers.self().name(), peers.exclusion());
    }

    /** The routes at this moment; {@code before} if nothing has changed that matters to them. */
    public static Routes calculate(Peers peers, Routes before) {
        return before.in(peers.links(), peers.exclusion());
    }
}
