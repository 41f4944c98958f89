package weave.kernel.endpoint.maps;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SCHED_CLS;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_get_netns_cookie;
import static weave.linux.bpf.Register.R0;
import static weave.linux.socket.SocketConstants.AF_INET;
import static weave.linux.socket.SocketConstants.SOCK_CLOEXEC;
import static weave.linux.socket.SocketConstants.SOCK_DGRAM;
import static weave.linux.socket.SocketConstants.SOL_SOCKET;
import static weave.linux.socket.SocketConstants.SO_NETNS_COOKIE;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import weave.core.frame.Ethernet;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;
import weave.linux.bpf.VerifierException;
import weave.linux.call.CallState;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Sockets;

/**
 * How {@code HostOrigin} tells the host's sockets from those of the bridge's guests: by their
 * network namespace where a tc program can read that (Linux 6.13), and otherwise by the bridge's
 * MAC together with one of the host's addresses.
 */
public final class HostIdentity {
    /** A key of {@link Table#HOST}; the value is unused. */
    public record Sender(AddressPrefix address, long mac) {
        public static final Struct LAYOUT = new Struct();
        public static final Field PREFIX_BITS = LAYOUT.u32();
        public static final Field ADDRESS = LAYOUT.bytes(Addresses.LENGTH);
        public static final Field MAC = LAYOUT.bytes(Ethernet.MAC_LENGTH);
        static final Field PADDING = LAYOUT.u16();
        public static final int ALL_BITS = (Addresses.LENGTH + Ethernet.MAC_LENGTH) * Byte.SIZE;

        /** Marks the entry for a MAC alone. */
        static final AddressPrefix ANY_ADDRESS = SourceTable.asAddress(0);

        private static void encode(MemorySegment key, Sender sender) {
            PREFIX_BITS.set(key, ALL_BITS);
            Addresses.setAddress(ADDRESS, key, sender.address);
            Addresses.setMac(MAC, key, sender.mac);
        }
    }

    private record Description(Link bridge, List<Link> links, List<LinkAddress> addresses) {}

    private final OptionalLong namespaceCookie;
    private final Set<Sender> written = new HashSet<>();
    private Optional<Description> described = Optional.empty();

    /** For the calling thread's network namespace. */
    public HostIdentity() {
        namespaceCookie = hasCookieHelper() ? OptionalLong.of(readCookie()) : OptionalLong.empty();
    }

    private static boolean hasCookieHelper() {
        BpfCode code =
                new BpfAssembler().call(BPF_FUNC_get_netns_cookie).mov(R0, 0).exit().assemble();
        try (BpfProgram _ = BpfProgram.load("weave_cookie", BPF_PROG_TYPE_SCHED_CLS, code)) {
            return true;
        } catch (VerifierException unknown) {
            return false;
        }
    }

    private static long readCookie() {
        CallState state = new CallState();
        int fd = Sockets.socket(state, AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
        try (FileDescriptor socket = new FileDescriptor("open a socket", fd);
                Arena arena = Arena.ofConfined()) {
            MemorySegment cookie = arena.allocate(JAVA_LONG);
            MemorySegment length = arena.allocateFrom(JAVA_INT, Long.BYTES);
            LinuxException.check(
                    "read the network namespace's cookie",
                    Sockets.getsockopt(
                            state,
                            socket.number(),
                            SOL_SOCKET,
                            SO_NETNS_COOKIE,
                            cookie.address(),
                            length.address()));
            return cookie.get(JAVA_LONG, 0);
        }
    }

    /** Empty if the programs compare addresses instead. */
    public OptionalLong namespaceCookie() {
        return namespaceCookie;
    }

    /** Writes the host's MACs and addresses, if they have changed and the programs need them. */
    public void update(
            EndpointMaps maps, Link bridge, List<Link> links, List<LinkAddress> addresses) {
        Optional<Description> current = Optional.of(new Description(bridge, links, addresses));
        if (current.equals(described)) {
            return;
        }
        // A write that fails halfway is repeated, even for the previous description.
        described = Optional.empty();
        boolean verifiesGuests = maps.has(Table.BRIDGE);
        if (verifiesGuests || namespaceCookie.isEmpty()) {
            write(maps.of(Table.HOST), senders(bridge, links, addresses));
        }
        if (verifiesGuests) {
            MapEntries.setFirst(
                    maps.of(Table.BRIDGE), value -> Scalar.VALUE.set(value, bridge.index()));
        }
        described = current;
    }

    /** A macvlan that is up in this namespace is the host's own, such as keepalived's. */
    private static Set<Sender> senders(Link bridge, List<Link> links, List<LinkAddress> addresses) {
        Map<Integer, Long> macvlans = new HashMap<>();
        links.stream()
                .filter(link -> link.kind().equals("macvlan") && link.isUp())
                .filter(link -> link.peerIndex() == bridge.index() && link.peerNamespaceId() < 0)
                .forEach(link -> macvlans.put(link.index(), link.mac()));
        Set<Sender> senders = new HashSet<>();
        senders.add(new Sender(Sender.ANY_ADDRESS, bridge.mac()));
        macvlans.values().forEach(mac -> senders.add(new Sender(Sender.ANY_ADDRESS, mac)));
        for (LinkAddress one : addresses) {
            AddressPrefix address = AddressPrefix.of(one.address().getAddress()).orElseThrow();
            senders.add(new Sender(address, bridge.mac()));
            senders.add(new Sender(address, macvlans.getOrDefault(one.linkIndex(), bridge.mac())));
        }
        return senders;
    }

    private void write(BpfMap senders, Set<Sender> wanted) {
        List<Sender> gone = written.stream().filter(one -> !wanted.contains(one)).toList();
        MapEntries.remove(senders, gone, Sender::encode);
        gone.forEach(written::remove);
        List<Sender> added = wanted.stream().filter(one -> !written.contains(one)).toList();
        MapEntries.put(senders, added, Sender::encode, (_, _) -> {});
        written.addAll(added);
    }
}
