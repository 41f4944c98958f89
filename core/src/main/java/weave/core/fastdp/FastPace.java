package weave.core.fastdp;

/** How often the heartbeats of an established fast datapath come. Each includes the ones before. */
public enum FastPace {
    /** Every 10 s, as Weave Net's. */
    SLOW,
    /** Every 150 ms. */
    QUICK,
    /** Every 150 ms while frames go by the path, and every 3 s while none do. */
    QUIET,

    /** Also on request, when one is overdue. */
    REPEATING
}
