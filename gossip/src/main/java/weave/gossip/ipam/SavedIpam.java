package weave.gossip.ipam;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.gob.GobException;
import weave.gossip.gob.GobField;
import weave.gossip.gob.GobType;

/**
 * The state of address management that survives a restart; others may be told of nothing else
 * (drawn in docs/operating/state.md).
 *
 * @param ring with our name in it; empty before there is one
 * @param holdings the addresses of each ident here
 * @param voter the name and number under which we vote
 * @param election what is known of the vote; empty once there is a ring
 * @param defaultSubnet the one in use with the ring's range; empty in an earlier release's state
 */
record SavedIpam(
        Ring ring,
        Map<String, Claims.Holding> holdings,
        PaxosNode voter,
        Map<PaxosNode, PaxosClaims> election,
        Recovery recovery,
        Optional<Cidr> defaultSubnet) {
    private static final String RING = "ipam-ring";
    private static final String HOLDINGS = "ipam-addresses";
    private static final String VOTER = "ipam-voter";
    private static final String ELECTION = "ipam-election";
    private static final String RECOVERY = "ipam-recovery";
    private static final String DEFAULT_SUBNET = "ipam-default-subnet";

    private static final GobField<Long> ADDRESS =
            new GobField<>("Addr", GobType.uint(Integer.SIZE));
    private static final GobField<Long> PREFIX_LENGTH =
            new GobField<>("PrefixLen", GobType.integer(Integer.SIZE));
    private static final GobType<Cidr> CIDR =
            GobType.struct(
                    "CIDR",
                    List.of(ADDRESS, PREFIX_LENGTH),
                    row -> new Cidr(row.get(ADDRESS), row.get(PREFIX_LENGTH).intValue()),
                    (row, cidr) ->
                            row.set(ADDRESS, cidr.number())
                                    .set(PREFIX_LENGTH, (long) cidr.prefixLength()));
    private static final GobField<Boolean> IS_CONTAINER =
            new GobField<>("IsContainer", GobType.BOOL);
    private static final GobField<List<Cidr>> CIDRS = new GobField<>("Cidrs", GobType.list(CIDR));
    private static final GobType<Map<String, Claims.Holding>> HOLDINGS_TYPE =
            GobType.map(
                    GobType.STRING,
                    GobType.struct(
                            "ownedData",
                            List.of(IS_CONTAINER, CIDRS),
                            row -> new Claims.Holding(row.get(IS_CONTAINER), row.get(CIDRS)),
                            (row, holding) ->
                                    row.set(IS_CONTAINER, holding.isContainer())
                                            .set(CIDRS, holding.cidrs())));

    SavedIpam {
        holdings = new LinkedHashMap<>(holdings);
        election = new LinkedHashMap<>(election);
    }

    SavedIpam(
            Ring ring,
            Map<String, Claims.Holding> holdings,
            PaxosNode voter,
            Map<PaxosNode, PaxosClaims> election) {
        this(ring, holdings, voter, election, Recovery.NONE, Optional.empty());
    }

    /** Whether an ident's claim to an address is part of this state. */
    boolean holds(String ident, long address) {
        Claims.Holding holding = holdings.get(ident);
        return holding != null && holding.cidrs().stream().anyMatch(c -> c.number() == address);
    }

    Map<String, byte[]> encode(GobType<Ring> ringType) {
        Map<String, byte[]> values = new LinkedHashMap<>();
        values.put(RING, IpamCodec.encode(ringType, ring));
        values.put(HOLDINGS, IpamCodec.encode(HOLDINGS_TYPE, holdings));
        values.put(VOTER, IpamCodec.encode(GobType.UINT, voter.uid()));
        values.put(ELECTION, IpamCodec.encode(IpamCodec.ELECTION, election));
        values.put(RECOVERY, IpamCodec.encode(Recovery.TYPE, recovery));
        defaultSubnet.ifPresent(cidr -> values.put(DEFAULT_SUBNET, IpamCodec.encode(CIDR, cidr)));
        return values;
    }

    /**
     * Reads what was saved.
     *
     * @param values as from {@link #encode}; each may be missing
     * @param fresh has the values to take for those that are missing
     * @throws GobException if one is malformed
     */
    static SavedIpam decode(Map<String, byte[]> values, SavedIpam fresh) throws GobException {
        Ring ring = decode(values, RING, IpamCodec.RING, fresh.ring);
        PeerName name = ring.self();
        return new SavedIpam(
                ring,
                decode(values, HOLDINGS, HOLDINGS_TYPE, fresh.holdings),
                new PaxosNode(name, decode(values, VOTER, GobType.UINT, fresh.voter.uid())),
                decode(values, ELECTION, IpamCodec.ELECTION, fresh.election),
                decode(values, RECOVERY, Recovery.TYPE, fresh.recovery),
                Optional.ofNullable(decode(values, DEFAULT_SUBNET, CIDR, null)));
    }

    private static <T> T decode(Map<String, byte[]> values, String key, GobType<T> type, T missing)
            throws GobException {
        byte[] bytes = values.get(key);
        return bytes == null ? missing : IpamCodec.decode(type, bytes);
    }
}
