package weave.gossip.ipam;

import java.util.List;
import weave.gossip.gob.GobField;
import weave.gossip.gob.GobType;

/**
 * The precautions of a peer that started without a ring. They are saved, so that a restart does not
 * end them.
 *
 * @param mustHearAll whether a ring may exist already, so that a new one needs every known peer
 * @param unverified ranges that another peer's copy of the ring gives to us; we may have granted
 *     parts of them to a peer that has not answered yet
 * @param isJoining whether the host has joined a network, whose other peers create the ring
 */
record Recovery(boolean mustHearAll, List<AddressRange> unverified, boolean isJoining) {
    static final Recovery NONE = new Recovery(false, List.of());

    private static final GobField<Boolean> MUST_HEAR_ALL =
            new GobField<>("MustHearAll", GobType.BOOL);
    private static final GobField<List<AddressRange>> UNVERIFIED =
            new GobField<>("Unverified", GobType.list(IpamCodec.RANGE));
    private static final GobField<Boolean> IS_JOINING = new GobField<>("IsJoining", GobType.BOOL);

    static final GobType<Recovery> TYPE =
            GobType.struct(
                    "recovery",
                    List.of(MUST_HEAR_ALL, UNVERIFIED, IS_JOINING),
                    row ->
                            new Recovery(
                                    row.get(MUST_HEAR_ALL),
                                    row.get(UNVERIFIED),
                                    row.get(IS_JOINING)),
                    (row, recovery) ->
                            row.set(MUST_HEAR_ALL, recovery.mustHearAll())
                                    .set(UNVERIFIED, recovery.unverified())
                                    .set(IS_JOINING, recovery.isJoining()));

    Recovery {
        unverified = List.copyOf(unverified);
    }

    Recovery(boolean mustHearAll, List<AddressRange> unverified) {
        this(mustHearAll, unverified, false);
    }

    Recovery joining() {
        return new Recovery(mustHearAll, unverified, true);
    }
}
