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
 */
record Recovery(boolean mustHearAll, List<AddressRange> unverified) {
    static final Recovery NONE = new Recovery(false, List.of());

    private static final GobField<Boolean> MUST_HEAR_ALL =
            new GobField<>("MustHearAll", GobType.BOOL);
    private static final GobField<List<AddressRange>> UNVERIFIED =
            new GobField<>("Unverified", GobType.list(IpamCodec.RANGE));
    static final GobType<Recovery> TYPE =
            GobType.struct(
                    "recovery",
                    List.of(MUST_HEAR_ALL, UNVERIFIED),
                    row -> new Recovery(row.get(MUST_HEAR_ALL), row.get(UNVERIFIED)),
                    (row, recovery) ->
                            row.set(MUST_HEAR_ALL, recovery.mustHearAll())
                                    .set(UNVERIFIED, recovery.unverified()));

    Recovery {
        unverified = List.copyOf(unverified);
    }
}
