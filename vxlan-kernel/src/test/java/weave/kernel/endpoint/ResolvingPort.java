package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.kernel.endpoint.TestPort.address;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.AddressRanges;
import weave.core.policy.ClusterRule;
import weave.core.policy.ClusterRule.Action;
import weave.core.policy.Direction;
import weave.core.policy.DomainPattern;
import weave.core.policy.Network;
import weave.core.policy.Peer;
import weave.core.policy.Policies;
import weave.core.policy.PolicyCompiler;
import weave.core.policy.PolicyPort;
import weave.core.policy.PolicyRule;
import weave.core.policy.PolicyTables;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.Selector;
import weave.core.policy.Workload;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.DomainLayouts;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Field;

/** A container that may reach port 53 anywhere, and otherwise only what its domain names allow. */
final class ResolvingPort implements AutoCloseable {
    static final AddressPrefix CLIENT = address("10.32.0.2");
    static final AddressPrefix CLIENT_V6 = address("fd00::2");
    static final AddressPrefix RESOLVER = address("10.96.0.10");
    static final AddressPrefix RESOLVER_V6 = address("fd01::10");
    static final AddressPrefix BRIDGE = address("10.32.0.1");
    static final AddressPrefix DENIED_RANGE = address("203.0.113.0/24");
    static final int GRACE_SECONDS = 60;
    static final int DNS_CLIENT_PORT = 40_053;

    private static final Workload WORKLOAD =
            new Workload("default", "client", Map.of(), List.of(CLIENT, CLIENT_V6), List.of());

    private static final Set<AddressPrefix> EXCLUDED = compile("a.b:1").domains().excluded();

    final TestPort port = new TestPort(TestRuns.open());
    private int nextPort = 1024;
    private int nextId;

    /** Each rule is a pattern and a TCP port, as in {@code *.example.com:443}. */
    static PolicyTables compile(String... rules) {
        List<ClusterRule> all = new ArrayList<>();
        PortSet dns = PortSet.of(Protocol.UDP, 53, 53).plus(PortSet.of(Protocol.TCP, 53, 53));
        all.add(rule(Action.ACCEPT, List.of(), dns));
        all.add(rule(Action.DENY, List.of(new Peer.Block(DENIED_RANGE, List.of())), PortSet.ALL));
        for (String rule : rules) {
            String[] parts = rule.split(":", -1);
            int number = Integer.parseInt(parts[1]);
            Peer peer = new Peer.Domain(DomainPattern.of(parts[0]));
            all.add(rule(Action.ACCEPT, List.of(peer), PortSet.of(Protocol.TCP, number, number)));
        }
        all.add(rule(Action.DENY, List.of(), PortSet.ALL));
        AddressRanges ranges =
                new AddressRanges(
                        List.of(address("10.32.0.0/12")), List.of(address("10.96.0.0/12")));
        return PolicyCompiler.compile(
                new Policies(all, List.of(), List.of(), Map.of()),
                List.of(WORKLOAD),
                new Network(List.of(WORKLOAD), List.of(), List.of(), false, Set.of(), ranges));
    }

    private static ClusterRule rule(Action action, List<Peer> peers, PortSet ports) {
        PolicyRule connections = new PolicyRule(peers, List.of(new PolicyPort.Numbers(ports)));
        return new ClusterRule(
                "names",
                "rule",
                Selector.ALL,
                Optional.empty(),
                Direction.EGRESS,
                action,
                connections);
    }

    void allow(String... rules) {
        PolicyTables tables = compile(rules);
        port.enforcer.resolvers(
                new Resolvers(
                        Set.of(RESOLVER, RESOLVER_V6, BRIDGE), Set.of(BRIDGE), GRACE_SECONDS));
        port.enforcer.enforce(tables, Map.of(TestPort.INDEX, tables.containers().get(WORKLOAD)));
    }

    /** Whether a name may allow an address. */
    static boolean isOutside(AddressPrefix address) {
        return EXCLUDED.stream().noneMatch(range -> range.contains(address));
    }

    /** Sets the patterns of audited policies, for the next {@link #allow}. */
    void watch(String... patterns) {
        port.enforcer.watch(
                new WatchedNames(
                        Set.of(TestPort.INDEX),
                        Stream.of(patterns).map(DomainPattern::of).collect(Collectors.toSet())));
    }

    private static AddressPrefix clientFor(AddressPrefix other) {
        return other.isIpv4() ? CLIENT : CLIENT_V6;
    }

    static byte[] datagram(int from, int to, byte[] payload) {
        return Packets.joined(Arrays.copyOf(Packets.udp(from, to), 8), payload);
    }

    /** Sends a query, and returns its ID. */
    int ask(AddressPrefix server, String name) {
        int id = ++nextId & 0xFFFF;
        byte[] query = DnsMessages.message(id, DnsMessages.QUERY, name, List.of());
        byte[] udp = datagram(DNS_CLIENT_PORT, 53, query);
        assertTrue(port.send(Packets.ip(clientFor(server), server, Packets.UDP, udp)).passed());
        return id;
    }

    static byte[] reply(AddressPrefix server, byte[] message) {
        return Packets.ip(
                server, clientFor(server), Packets.UDP, datagram(53, DNS_CLIENT_PORT, message));
    }

    void receive(AddressPrefix server, byte[] message) {
        assertTrue(port.receive(reply(server, message)).passed());
    }

    void resolve(String name, int ttl, AddressPrefix... addresses) {
        receive(RESOLVER, DnsMessages.answer(ask(RESOLVER, name), name, ttl, List.of(addresses)));
    }

    /** Opens a TCP connection to the resolver, whose data begins with this sequence number. */
    void connectToResolver(int sequence) {
        byte[] syn = Packets.tcp(DNS_CLIENT_PORT, 53, Packets.SYN);
        assertTrue(port.send(Packets.ip(CLIENT, RESOLVER, Packets.TCP, syn)).passed());
        assertTrue(segment(Packets.SYN | Packets.ACK, sequence - 1, new byte[0]));
    }

    /** Whether a segment from the resolver is delivered. It is padded as on a wire. */
    boolean segment(int flags, int sequence, byte[] data) {
        byte[] header = Packets.tcp(53, DNS_CLIENT_PORT, flags);
        ByteBuffer.wrap(header).putInt(4, sequence);
        byte[] frame = Packets.ip(RESOLVER, CLIENT, Packets.TCP, Packets.joined(header, data));
        return port.receive(Arrays.copyOf(frame, Math.max(60, frame.length))).passed();
    }

    /** Delivers a message on a new TCP connection, in segments of this length. */
    void receiveOverTcp(byte[] message, int segmentLength) {
        byte[] stream = DnsMessages.framed(message);
        connectToResolver(0);
        for (int at = 0; at < stream.length; at += segmentLength) {
            assertTrue(
                    segment(
                            Packets.ACK,
                            at,
                            Arrays.copyOfRange(
                                    stream, at, Math.min(stream.length, at + segmentLength))));
        }
    }

    /** Whether a new connection is allowed. */
    boolean connects(AddressPrefix server, int serverPort) {
        nextPort = nextPort % 30_000 + 1;
        return sends(server, 1024 + nextPort, serverPort, Packets.SYN);
    }

    boolean sends(AddressPrefix server, int clientPort, int serverPort, int flags) {
        byte[] tcp = Packets.tcp(clientPort, serverPort, flags);
        return port.send(Packets.ip(clientFor(server), server, Packets.TCP, tcp)).passed();
    }

    DomainStatus.Counts counts() {
        return port.enforcer.domainStatus().counts().get(TestPort.INDEX);
    }

    /** Makes the entries of a table older. */
    void age(Table table, int seconds) {
        BpfMap map = port.enforcer.maps().of(table);
        map.forEach((key, entry) -> {
            Field expires = DomainLayouts.RingEntry.EXPIRES;
            expires.set(entry, Math.max(0, expires.get(entry) - Clock.ticks(seconds)));
            map.update(key, entry);
        });
    }

    void ageAddresses(int seconds) {
        List.of(Table.DNS_LEARNED, Table.DNS_STANDBY, Table.DNS_RECENT)
                .forEach(table -> age(table, seconds));
    }

    int entries(Table table) {
        int[] count = {0};
        port.enforcer.maps().of(table).forEach((_, _) -> count[0]++);
        return count[0];
    }

    @Override
    public void close() {
        port.close();
    }
}
