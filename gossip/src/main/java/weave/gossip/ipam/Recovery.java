package weave.gossip.ipam;

import java.util.List;
import weave.core.peer.PeerName;
import weave.gossip.gob.GobField;
import weave.gossip.gob.GobType;

/**
 * The precautions of a peer whose ring is missing or may be wrong. They are saved, so that a
 * restart does not end them.
 *
 * @param mustHearAll whether a ring may exist already, so that a new one needs every known peer
 * @param unverified ranges that another peer's copy of the ring gives to us; we may have granted
 *     parts of them to a peer that has not answered yet
 * @param isJoining whether the host has joined a network, whose other peers create the ring
 * @param yielded see {@link YieldedRanges}
 */
record Recovery(
        boolean mustHearAll,
        List<AddressRange> unverified,
        boolean isJoining,
        List<Yielded> yielded) {
    /** Ranges that our ring gives to us, and that another peer allocates from. */
    record Yielded(PeerName peer, List<AddressRange> ranges) {
        private static final GobField<Long> PEER = new GobField<>("Peer", IpamCodec.NAME_TYPE);
        private static final GobField<List<AddressRange>> RANGES =
                new GobField<>("Ranges", GobType.list(IpamCodec.RANGE));
        private static final GobType<Yielded> TYPE =
                GobType.struct(
                        "yielded",
                        List.of(PEER, RANGES),
                        row -> new Yielded(new PeerName(row.get(PEER)), row.get(RANGES)),
                        (row, one) -> row.set(PEER, one.peer().value()).set(RANGES, one.ranges()));

        Yielded {
            ranges = List.copyOf(ranges);
        }
    }

    static final Recovery NONE = new Recovery(false, List.of());

    private static final GobField<Boolean> MUST_HEAR_ALL =
            new GobField<>("MustHearAll", GobType.BOOL);
    private static final GobField<List<AddressRange>> UNVERIFIED =
            new GobField<>("Unverified", GobType.list(IpamCodec.RANGE));
    private static final GobField<Boolean> IS_JOINING = new GobField<>("IsJoining", GobType.BOOL);
    private static final GobField<List<Yielded>> YIELDED =
            new GobField<>("Yielded", GobType.list(Yielded.TYPE));

    static final GobType<Recovery> TYPE =
            GobType.struct(
                    "recovery",
                    List.of(MUST_HEAR_ALL, UNVERIFIED, IS_JOINING, YIELDED),
                    row ->
                            new Recovery(
                                    row.get(MUST_HEAR_ALL),
                                    row.get(UNVERIFIED),
                                    row.get(IS_JOINING),
                                    row.get(YIELDED)),
                    (row, recovery) ->
                            row.set(MUST_HEAR_ALL, recovery.mustHearAll())
                                    .set(UNVERIFIED, recovery.unverified())
                                    .set(IS_JOINING, recovery.isJoining())
                                    .set(YIELDED, recovery.yielded()));

    Recovery {
        unverified = List.copyOf(unverified);
        yielded = List.copyOf(yielded);
    }

    Recovery(boolean mustHearAll, List<AddressRange> unverified) {
        this(mustHearAll, unverified, false, List.of());
    }

    Recovery joining() {
        return new Recovery(mustHearAll, unverified, true, yielded);
    }

    /** After all peers have answered. That does not settle a conflict over yielded ranges. */
    Recovery verified() {
        return NONE.yielding(yielded);
    }

    Recovery yielding(List<Yielded> ranges) {
        return new Recovery(mustHearAll, unverified, isJoining, ranges);
    }
}
