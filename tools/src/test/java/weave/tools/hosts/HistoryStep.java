package weave.tools.hosts;

/** The kinds of step in an {@link AddressHistory}. Cheap ones have the greater weights. */
enum HistoryStep {
    ATTACH(34),
    DETACH(16),
    EXPOSE(6),
    HIDE(5),
    /** {@code kill -9}, and a start. */
    RESTART(3),
    /** The bridge, the containers and /run are gone; the disk stays. */
    REBOOT(2),
    DELETE_STATE(2),
    DAMAGE_STATE(1),
    /** A limit of the guarantee while a host with containers is out of reach. */
    ROLL_BACK_STATE(3),
    /** The spare starts under a member's name. A limit of the guarantee in a partition. */
    CLONE(1),
    CLONE_WITH_STATE(1),
    /** One member is cut off. */
    PARTITION(4),
    HEAL(8),
    /** A daemon is killed and stays down; its containers keep their addresses. */
    CRASH(1),
    POWER_OFF(2),
    /** The host that crashed or was powered off starts again. */
    RETURN(10),
    /** Of the absent member. A limit of the guarantee unless it is powered off. */
    RMPEER(8),
    /** A limit: the member that is cut off starts without its state and without peers. */
    LOSE_STATE_AND_PEERS(2),
    /** A limit: the spare seeds a network of its own, joins the members, and is removed. */
    SEED_APART(1),
    /** Where a limit applies, both sides wait out the daemon's hold and try to collide. */
    COLLIDE(8),
    /** One member restarts with another range while containers run. */
    CHANGE_RANGE_IN_USE(1),
    /** All containers are detached, and all members restart with the other of two ranges. */
    CHANGE_RANGE(1);

    private final int weight;

    HistoryStep(int weight) {
        this.weight = weight;
    }

    /** Its relative frequency among the steps that are possible. */
    int weight() {
        return weight;
    }
}
