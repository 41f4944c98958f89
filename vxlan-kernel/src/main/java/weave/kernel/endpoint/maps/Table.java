package weave.kernel.endpoint.maps;

import static weave.linux.bpf.BpfConstants.BPF_F_NO_PREALLOC;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_ARRAY;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_HASH;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_LPM_TRIE;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_LRU_HASH;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_PERCPU_ARRAY;

import java.util.Locale;
import weave.kernel.endpoint.maps.PolicyLayouts.GroupKey;
import weave.kernel.endpoint.maps.PolicyLayouts.PortsKey;
import weave.kernel.endpoint.maps.PolicyLayouts.RowKey;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.PolicyLayouts.State;
import weave.kernel.endpoint.maps.PolicyLayouts.Subject;
import weave.kernel.endpoint.maps.PolicyLayouts.SubjectKey;
import weave.kernel.endpoint.maps.PolicyLayouts.Untranslated;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfMapDescription;
import weave.linux.bpf.Struct;

/** The maps of the endpoint programs. {@link EndpointMaps} groups them by their order. */
public enum Table {
    STATE(BPF_MAP_TYPE_ARRAY, Scalar.LAYOUT, State.LAYOUT, 1),
    CONNECTIONS(BPF_MAP_TYPE_HASH, ConnectionKey.LAYOUT, Connection.LAYOUT, Connection.ENTRIES),
    SLOTS(BPF_MAP_TYPE_ARRAY, Scalar.LAYOUT, ConnectionKey.LAYOUT, Connection.ENTRIES),
    ACCOUNTS(BPF_MAP_TYPE_ARRAY, Scalar.LAYOUT, Scalar.LAYOUT, Connection.ACCOUNTS),
    FRONTENDS(
            BPF_MAP_TYPE_HASH,
            ServiceTable.FrontendKey.LAYOUT,
            ServiceTable.Choices.LAYOUT,
            1 << 18),
    BACKENDS(BPF_MAP_TYPE_HASH, ServiceTable.BackendKey.LAYOUT, Translation.LAYOUT, 1 << 18),
    MEMBERS(BPF_MAP_TYPE_HASH, ServiceTable.MemberKey.LAYOUT, Scalar.LAYOUT, 1 << 19),

    /** Until when the programs trust the services and the analysis of rules; 0 for no limit. */
    LEASE(BPF_MAP_TYPE_ARRAY, Scalar.LAYOUT, Scalar.LAYOUT, 1),
    MACS(BPF_MAP_TYPE_LPM_TRIE, SourceTable.OwnerKey.LAYOUT, MacTable.LAYOUT, 1 << 20),
    OVERFLOWS(BPF_MAP_TYPE_ARRAY, Scalar.LAYOUT, Counters.Marks.LAYOUT, Counters.Marks.PORTS),
    PRESSURE(BPF_MAP_TYPE_ARRAY, Scalar.LAYOUT, Counters.Pressure.LAYOUT, 1),
    LOSSES(BPF_MAP_TYPE_ARRAY, Scalar.LAYOUT, Counters.Losses.LAYOUT, 1),
    RULE_STATE(BPF_MAP_TYPE_ARRAY, Scalar.LAYOUT, RuleTable.RuleState.LAYOUT, 1),
    RULE_ROLES(BPF_MAP_TYPE_LPM_TRIE, GroupKey.LAYOUT, RuleTable.Roles.LAYOUT, 1 << 20),
    HOST(BPF_MAP_TYPE_LPM_TRIE, HostIdentity.Sender.LAYOUT, Scalar.LAYOUT, 1 << 18),
    TRAFFIC(BPF_MAP_TYPE_PERCPU_ARRAY, Scalar.LAYOUT, Counters.Traffic.LAYOUT, 1),

    SUBJECTS(BPF_MAP_TYPE_HASH, SubjectKey.LAYOUT, Subject.LAYOUT, 65_536),
    GROUPS(BPF_MAP_TYPE_LPM_TRIE, GroupKey.LAYOUT, Scalar.LAYOUT, 1 << 20),
    UNTRANSLATED(BPF_MAP_TYPE_LPM_TRIE, GroupKey.LAYOUT, Untranslated.LAYOUT, 1 << 20),
    ROWS(BPF_MAP_TYPE_HASH, RowKey.LAYOUT, Scalar.LAYOUT, 1 << 20),
    PORTS(BPF_MAP_TYPE_LPM_TRIE, PortsKey.LAYOUT, Scalar.LAYOUT, 1 << 18),
    SENDERS(BPF_MAP_TYPE_HASH, Scalar.LAYOUT, SourceTable.Sender.LAYOUT, 65_536),

    /** A trie needs no memory while it is empty, unlike a hash table of this size. */
    SOURCES(BPF_MAP_TYPE_LPM_TRIE, SourceTable.OwnerKey.LAYOUT, Scalar.LAYOUT, 1 << 20),

    /** The interface index of the bridge; 0 until {@link #HOST} is written. */
    BRIDGE(BPF_MAP_TYPE_ARRAY, Scalar.LAYOUT, Scalar.LAYOUT, 1),

    STRICT(BPF_MAP_TYPE_ARRAY, Scalar.LAYOUT, Scalar.LAYOUT, 1),
    DROPS(BPF_MAP_TYPE_LRU_HASH, Counters.DropKey.LAYOUT, Counters.DropCount.LAYOUT, 8192),

    FLOW_COUNTS(
            BPF_MAP_TYPE_HASH,
            FlowLayouts.CountKey.LAYOUT,
            FlowLayouts.Counts.LAYOUT,
            FlowLayouts.ENTRIES),
    FLOW_CACHE(
            BPF_MAP_TYPE_PERCPU_ARRAY,
            Scalar.LAYOUT,
            FlowLayouts.Cached.LAYOUT,
            FlowLayouts.Cached.ENTRIES),
    FLOW_CLOCK(BPF_MAP_TYPE_ARRAY, Scalar.LAYOUT, Scalar.LAYOUT, 1),
    FLOW_QUOTAS(BPF_MAP_TYPE_ARRAY, Scalar.LAYOUT, FlowLayouts.Quota.LAYOUT, FlowLayouts.QUOTAS),
    FLOW_DENIALS(BPF_MAP_TYPE_LRU_HASH, ConnectionKey.LAYOUT, FlowLayouts.Denial.LAYOUT, 8192),

    DNS_PORTS(BPF_MAP_TYPE_HASH, Scalar.LAYOUT, DomainLayouts.PortState.LAYOUT, 16_384),
    DNS_RINGS(
            BPF_MAP_TYPE_HASH, DomainLayouts.SlotKey.LAYOUT, DomainLayouts.RingKey.LAYOUT, 1 << 19),
    DNS_LEARNED(
            BPF_MAP_TYPE_HASH, DomainLayouts.RingKey.LAYOUT, DomainLayouts.Learned.LAYOUT, 1 << 18),
    DNS_QUERIES(
            BPF_MAP_TYPE_HASH,
            DomainLayouts.RingKey.LAYOUT,
            DomainLayouts.RingEntry.LAYOUT,
            1 << 18),
    DNS_STREAMS(
            BPF_MAP_TYPE_HASH, DomainLayouts.RingKey.LAYOUT, DomainLayouts.Stream.LAYOUT, 1 << 16),
    /** The cursors and counters for {@link #DNS_STANDBY}. */
    DNS_SB_PORTS(BPF_MAP_TYPE_HASH, Scalar.LAYOUT, DomainLayouts.PortState.LAYOUT, 16_384),
    DNS_SB_RINGS(
            BPF_MAP_TYPE_HASH, DomainLayouts.SlotKey.LAYOUT, DomainLayouts.RingKey.LAYOUT, 1 << 17),
    /** Addresses under each name that matches any pattern, for policies that may follow. */
    DNS_STANDBY(
            BPF_MAP_TYPE_HASH, DomainLayouts.RingKey.LAYOUT, DomainLayouts.Learned.LAYOUT, 1 << 17),
    /** Unanswered queries that have lost their slot. */
    DNS_OVERDUE(
            BPF_MAP_TYPE_LRU_HASH,
            DomainLayouts.RingKey.LAYOUT,
            DomainLayouts.RingEntry.LAYOUT,
            1 << 15),
    /** Open streams that have lost their slot. */
    DNS_DORMANT(
            BPF_MAP_TYPE_LRU_HASH,
            DomainLayouts.RingKey.LAYOUT,
            DomainLayouts.Stream.LAYOUT,
            1 << 12),
    /** The parser's memory for each stream whose last segment ended inside an answer. */
    DNS_PARTIAL(BPF_MAP_TYPE_HASH, DomainLayouts.RingKey.LAYOUT, Scratch.LAYOUT, 1 << 12),
    /** The latest name of each address, for reports. It decides no verdict. */
    DNS_RECENT(
            BPF_MAP_TYPE_LRU_HASH,
            DomainLayouts.RingKey.LAYOUT,
            DomainLayouts.Learned.LAYOUT,
            1 << 14),
    DNS_SERVERS(BPF_MAP_TYPE_HASH, DomainLayouts.Server.KEY, DomainLayouts.Server.LAYOUT, 8192),
    DNS_EXCLUDED(BPF_MAP_TYPE_LPM_TRIE, GroupKey.LAYOUT, Scalar.LAYOUT, 1 << 20),

    /** The patterns of the epochs with even numbers. */
    DNS_EVEN(
            BPF_MAP_TYPE_LPM_TRIE,
            DomainLayouts.NameKey.LAYOUT,
            DomainLayouts.PatternMatch.LAYOUT,
            1 << 16),
    DNS_ODD(
            BPF_MAP_TYPE_LPM_TRIE,
            DomainLayouts.NameKey.LAYOUT,
            DomainLayouts.PatternMatch.LAYOUT,
            1 << 16),
    DNS_SCRATCH(BPF_MAP_TYPE_PERCPU_ARRAY, Scalar.LAYOUT, Scratch.LAYOUT, 1),

    /** Only adopted, never created. */
    FLOWS(BPF_MAP_TYPE_LRU_HASH, ConnectionKey.LAYOUT, LegacyFlow.LAYOUT, 1 << 18);

    private final int type;
    private final int keyLength;
    private final int valueLength;
    private final int entries;

    Table(int type, Struct key, Struct value, int entries) {
        this.type = type;
        this.keyLength = key.size();
        this.valueLength = value.size();
        this.entries = entries;
    }

    public int capacity() {
        return entries;
    }

    public String mapName() {
        return "wp_" + name().toLowerCase(Locale.ROOT);
    }

    BpfMap create() {
        return create(entries);
    }

    BpfMap create(int size) {
        boolean grows = type == BPF_MAP_TYPE_HASH || type == BPF_MAP_TYPE_LPM_TRIE;
        return BpfMap.create(
                mapName(), type, keyLength, valueLength, size, grows ? BPF_F_NO_PREALLOC : 0);
    }

    /** Whether a map in the kernel is this one. The connection table may have any size. */
    boolean matches(BpfMapDescription map) {
        return map.name().equals(mapName())
                && map.type() == type
                && map.keySize() == keyLength
                && map.valueSize() == valueLength
                && (map.entriesMax() == entries || this == CONNECTIONS || this == SLOTS);
    }
}
