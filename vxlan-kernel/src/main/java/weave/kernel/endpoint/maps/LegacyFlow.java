package weave.kernel.endpoint.maps;

import java.util.IntSummaryStatistics;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;

/** An entry of the flow table of versions that did not track TCP state. */
public final class LegacyFlow {
    static final Struct LAYOUT = new Struct();
    static final Field GENERATION = LAYOUT.u32();

    /** In ticks of {@link Clock}. */
    public static final Field SEEN = LAYOUT.u32();

    public static final Field OPENER = LAYOUT.u32();

    /** 1 if the first packet was seen, as {@link Connection#BEGUN}. */
    public static final Field BEGUN = LAYOUT.u32();

    private LegacyFlow() {}

    static boolean hasLive(BpfMap flows) {
        int oldest = Clock.now() - Connection.KEEPALIVE_TIMEOUT;
        IntSummaryStatistics seen = new IntSummaryStatistics();
        flows.forEach((_, value) -> seen.accept((int) SEEN.get(value)));
        return seen.getMax() >= oldest;
    }
}
