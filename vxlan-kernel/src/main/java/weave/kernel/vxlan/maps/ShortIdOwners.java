package weave.kernel.vxlan.maps;

import weave.core.control.ForwardingSnapshot;

/** The peer that last had each short id, also after it has left the topology. */
final class ShortIdOwners {
    private final long[] owners = new long[DatapathMaps.PEERS];

    /** {@link ForwardingSnapshot#NONE} if none is known. */
    long of(int shortId) {
        return owners[shortId];
    }

    /**
     * Follows new routes.
     *
     * @return marks the short ids that belonged to another peer before; {@code null} if there are
     *     none
     */
    boolean[] follow(ForwardingSnapshot next) {
        boolean[] reassigned = new boolean[DatapathMaps.PEERS];
        boolean isAny = false;
        for (int shortId = 0; shortId < DatapathMaps.PEERS; shortId++) {
            long before = owners[shortId];
            long principal = next.principal(shortId);
            // A peer that is gone may come back to its short id, unless it has another one by now.
            boolean isLeft =
                    principal == ForwardingSnapshot.NONE && hasAnother(next, before, shortId);
            if (before != principal && (principal != ForwardingSnapshot.NONE || isLeft)) {
                reassigned[shortId] = before != ForwardingSnapshot.NONE;
                isAny |= reassigned[shortId];
                owners[shortId] = principal;
            }
        }
        return isAny ? reassigned : null;
    }

    private static boolean hasAnother(ForwardingSnapshot routes, long peer, int shortId) {
        int current = routes.shortId(peer);
        return current != ForwardingSnapshot.NO_SHORT_ID && current != shortId;
    }
}
