package weave.core.forward;

/**
 * Which MAC has which IPv4 address, as one queue has heard from ARP lately. There are a local and a
 * remote half as in {@link MacTables}, with the same writers. An address known in both halves,
 * because it moved, is where ARP told of it last. IPv6 addresses are stored as {@link
 * Ipv6Neighbours} defines.
 */
public final class ArpTables {
    /** Says that nobody is known for certain to have an address. */
    public static final long UNKNOWN = 0;

    /** Says that an address is on our own bridge, where its owner answers for itself. */
    public static final long LOCAL = -1;

    private static final int NOWHERE = -1;

    private final long ageNanosMax;
    private final MacTable local;
    private final MacTable remote;
    private final MacTable[] locals;
    private final MacTable[] remotes;

    private ArpTables(long ageNanosMax, MacTable[] locals, MacTable[] remotes, int queue) {
        this.ageNanosMax = ageNanosMax;
        this.locals = locals;
        this.remotes = remotes;
        local = locals[queue];
        remote = remotes[queue];
    }

    /**
     * The tables of several queues that know of each other.
     *
     * @param sizeMax how many addresses each half holds
     * @param ageNanosMax what was told longer ago counts as unknown
     */
    public static ArpTables[] ofQueues(int queues, int sizeMax, long ageNanosMax) {
        MacTable[] locals = MacTables.tables(queues, sizeMax);
        MacTable[] remotes = MacTables.tables(queues, sizeMax);
        ArpTables[] all = new ArpTables[queues];
        for (int i = 0; i < queues; i++) {
            all[i] = new ArpTables(ageNanosMax, locals, remotes, i);
        }
        return all;
    }

    /** Learns an address that is on our bridge. Called by egress only. */
    public void learnLocal(long ip, long mac, long nowNanos) {
        local.learnAlways(ip, mac, nowNanos);
    }

    /** Learns an address that is behind another peer. Called by ingress only. */
    public void learnRemote(long ip, long mac, long nowNanos) {
        remote.learnAlways(ip, mac, nowNanos);
    }

    /** The MAC behind other peers that has {@code ip}, or {@link #LOCAL}, or {@link #UNKNOWN}. */
    public long macOf(long ip, long nowNanos) {
        int here = MacTables.newest(locals, ip);
        int there = MacTables.newest(remotes, ip);
        boolean isHere =
                here != NOWHERE
                        && (there == NOWHERE
                                || locals[here].seenNanos(ip) - remotes[there].seenNanos(ip) >= 0);
        if (isHere) {
            boolean isFresh = locals[here].peerOf(ip, nowNanos, ageNanosMax) != UNKNOWN;
            return isFresh ? LOCAL : UNKNOWN;
        }
        return there == NOWHERE ? UNKNOWN : remotes[there].peerOf(ip, nowNanos, ageNanosMax);
    }

    /** Forgets local addresses that are too old. Called by egress only. */
    public void sweepLocal(long nowNanos) {
        local.forgetOlder(nowNanos, ageNanosMax);
    }

    /** Forgets remote addresses that are too old. Called by ingress only. */
    public void sweepRemote(long nowNanos) {
        remote.forgetOlder(nowNanos, ageNanosMax);
    }
}
