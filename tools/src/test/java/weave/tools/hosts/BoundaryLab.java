package weave.tools.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;
import weave.core.frame.Ethernet;
import weave.kernel.uplink.OffloadLimits;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.tools.domains.DnsMessages;
import weave.tools.domains.DomainClient;
import weave.tools.domains.MockResolver;
import weave.tools.hosts.BoundaryModel.Admission;
import weave.tools.hosts.BoundaryModel.Case;
import weave.tools.hosts.BoundaryModel.Receiver;
import weave.tools.hosts.BoundaryModel.Route;
import weave.tools.hosts.BoundaryModel.Sender;
import weave.tools.hosts.BoundaryModel.Wrapper;
import weave.tools.hosts.BoundaryPacket.Destination;
import weave.tools.hosts.BoundaryPacket.Options;
import weave.tools.hosts.BoundaryPacket.Payload;
import weave.tools.hosts.BoundaryPacket.Tag;

/**
 * The senders and receivers of {@link BoundaryModel}, around the host that enforces policy.
 *
 * <pre>
 *   OPEN, ISOLATED, LOCAL, JAILED, NAMED, guests ── host ──┬── peer ── REMOTE, FRIEND, DENIED
 *                                                          └── stranger, also the resolver
 * </pre>
 */
final class BoundaryLab implements AutoCloseable {
    /** The TCP streams that run beside the probes. */
    enum Streams {
        NONE,
        /** With BIG TCP in the kernel, and lanes on sleeve. */
        LARGE,
        /** From ESP to sleeve, and back whenever the daemon dies. */
        MOVING
    }

    private static final String GATEWAY = "10.32.1.9";
    private static final long UNKNOWN_MAC = 0x0200_0000_0099L;
    private static final int STREAMS = 3;
    private static final int DAY_SECONDS = 86_400;

    /** For 0, newer kernels read the EtherType. */
    private static final List<Integer> CLAIMED_PROTOCOLS =
            List.of(0, Ethernet.TYPE_IPV4, Ethernet.TYPE_IPV6, Ethernet.TYPE_ARP);

    final Host host;
    final Host peer;

    private final Lab lab;
    private final Host stranger;
    private final Path policies;
    private final List<String> flags;
    private final List<AutoCloseable> open = new ArrayList<>();
    private final Map<Sender, End> senders = new EnumMap<>(Sender.class);
    private final Map<Receiver, End> receivers = new EnumMap<>(Receiver.class);
    private final Map<Sender, DatagramChannel> tunnels = new EnumMap<>(Sender.class);
    private final Map<GuestPort, End> guests = new EnumMap<>(GuestPort.class);
    private final Streams streams;
    private Container streamSource;
    private Container streamSink;
    private int networkId;
    private BoundaryPolicies texts;
    private DomainClient named;
    private End outsideOfNamed;
    private boolean hasTiers;

    /**
     * @param port for frames or, for a machine, IPv4 packets
     * @param port6 for a machine's IPv6 packets
     */
    private record End(
            long mac, InetAddress ipv4, InetAddress ipv6, PacketPort port, PacketPort port6) {
        InetAddress address(BoundaryPacket packet) {
            return packet.isIpv4() ? ipv4 : ipv6;
        }
    }

    BoundaryLab(Lab lab, String datapath, Streams streams) throws Exception {
        this.lab = lab;
        this.streams = streams;
        host = lab.host("one", Lab.Stack.DUAL);
        peer = lab.host("two", Lab.Stack.DUAL);
        stranger = lab.host("stranger", Lab.Stack.DUAL);
        NetworkNamespace hub = lab.network(Lab.ETHERNET_MTU, host, peer, stranger);
        if (streams == Streams.MOVING) {
            EspHosts.withTwoCpus(host);
            EspHosts.withTwoCpus(peer);
            EspOffload.enableGro(host, hub, "port1");
        } else if (streams == Streams.LARGE) {
            BigTcpHosts.setLimits(hub, "port1", OffloadLimits.of(BigTcpHosts.RAISED));
        }
        policies = Files.writeString(host.folder().resolve("policy.yaml"), "# None yet.\n");
        flags =
                List.of(
                        "--datapath=" + datapath,
                        "--no-dns",
                        "--ipv6-prefix=fd48::/64",
                        "--strict-sources",
                        "--policy-resolvers=" + stranger.address(),
                        "--refuse-container-peers");
        // As kube-proxy's rules do, these make netfilter reassemble packets.
        for (String tool : List.of("iptables", "ip6tables")) {
            host.namespace()
                    .run((tool + " -w -A FORWARD -m conntrack --ctstate NEW").split(" "))
                    .orFail();
        }
    }

    /** Starts the daemon of {@link #host} or {@link #peer}, and does not wait for it. */
    void launch(Host which, Admission admission) {
        List<String> all = new ArrayList<>(flags);
        all.add("--name=" + which.peerName());
        all.add(which.equals(host) ? "--policy=" + policies : "--peers=" + host.address());
        all.add("--ipalloc-init=seed=" + host.peerName());
        if (streams != Streams.NONE) {
            all.add(streams == Streams.LARGE ? BigTcpHosts.FLAG : EspHosts.LOW_THRESHOLD);
        }
        if (admission == Admission.PASSWORD || admission == Admission.PASSWORD_AND_TRUST) {
            all.add("--password=only-the-two-hosts-know-it");
        }
        if (admission == Admission.PASSWORD_AND_TRUST || admission == Admission.PEER_REVOKED) {
            all.add("--trusted-subnets=" + Lab.address(0, 0) + "/24");
        }
        which.launch(all.toArray(String[]::new));
    }

    /** Waits for both daemons and their connection, and reads what a wrapped frame must claim. */
    void awaitCarriedBy(String overlay) throws IOException {
        host.awaitAnswers();
        peer.awaitAnswers();
        host.awaitCarriedBy(overlay, peer);
        networkId = 0;
        for (JsonNode one : new JsonMapper().readTree(host.get("/report")).at("/Router/Peers")) {
            boolean isHost = one.path("Name").asText().equals(host.peerName());
            networkId |= one.path("ShortID").asInt() << (isHost ? 12 : 0);
        }
    }

    /** Creates the senders and receivers, while the daemons run. */
    void populate() throws Exception {
        Container isolated = lab.attached(host);
        Container jailed = lab.attached(host);
        receivers.put(Receiver.OPEN, end(lab.attached(host), true));
        receivers.put(Receiver.ISOLATED, end(isolated, true));
        senders.put(Sender.JAILED, end(jailed, false));
        Container friend = lab.attached(peer);
        senders.put(Sender.FRIEND, end(friend, false));
        Container denied = lab.attached(peer);
        Container resolving = lab.attached(host);
        senders.put(Sender.DENIED, end(denied, false));
        senders.put(Sender.NAMED, end(resolving, false));
        for (Sender sender : List.of(Sender.LOCAL, Sender.REMOTE)) {
            Container container = lab.attached(sender == Sender.LOCAL ? host : peer);
            senders.put(sender, end(container, false));
            tunnels.put(sender, keep(container.call(DatagramChannel::open)));
        }
        if (streams != Streams.NONE) {
            streamSource = lab.attached(peer);
            streamSink = lab.attached(host);
        }
        addGuests();
        addMachines();
        resolving.namespace().ip("route add default via " + GATEWAY);
        named = new DomainClient(resolving.namespace(), stranger.address());
        String[] addresses =
                Stream.concat(receivers.values().stream(), Stream.of(outsideOfNamed))
                        .flatMap(end -> Stream.of(end.ipv4, end.ipv6))
                        .map(InetAddress::getHostAddress)
                        .toArray(String[]::new);
        keep(new MockResolver(stranger.namespace(), stranger.address()))
                .set(BoundaryPolicies.NAME, DAY_SECONDS, addresses)
                .alias(BoundaryPolicies.ALIAS, BoundaryPolicies.NAME);
        texts = new BoundaryPolicies(isolated, friend, denied, jailed, resolving);
        Files.writeString(policies, texts.networkPolicies());
        jailed.awaitCutOffFrom(isolated, Host.SOON);
    }

    /** Adds or removes the tiered policies, while the daemon runs. */
    void setTiers(boolean isOn) throws Exception {
        if (isOn == hasTiers) {
            return;
        }
        hasTiers = isOn;
        double before = host.metric("weave_policies");
        Files.writeString(policies, texts.networkPolicies() + (isOn ? texts.tiers() : ""));
        Await.until("other policies", Host.SOON, () -> host.metric("weave_policies") != before);
        if (isOn) {
            named.resolve(BoundaryPolicies.ALIAS, DnsMessages.A);
            named.resolve(BoundaryPolicies.NAME, DnsMessages.AAAA);
        }
    }

    private void addGuests() throws Exception {
        NetworkNamespace guest = lab.namespace("guest");
        host.namespace()
                .ip(
                        "link add link weave name mv0 netns "
                                + guest.name()
                                + " type macvlan mode bridge");
        guest.ip("link set mv0 up");
        senders.put(
                Sender.MACVLAN_GUEST,
                end(mac(guest, "mv0"), "10.32.2.1", PacketPort.onLink(guest, "mv0", false)));
        NetworkNamespace outside = lab.namespace("outside");
        for (GuestPort kind : GuestPort.values()) {
            long mac = 0x0200_0000_0040L + kind.ordinal();
            kind.add(host.namespace(), outside)
                    .ifPresent(port ->
                            guests.put(kind, end(mac, "10.32.3." + (kind.ordinal() + 1), port)));
        }
        System.out.println("guests' ports: " + guests.keySet());
    }

    /** Whether this kernel has the route's kind of port. */
    boolean has(Route route) {
        return route.port().map(guests::containsKey).orElse(true);
    }

    private void addMachines() throws Exception {
        for (Sender sender : List.of(Sender.HOST, Sender.PEER_HOST)) {
            Host machine = sender == Sender.HOST ? host : peer;
            String address = sender == Sender.HOST ? "10.32.1.1" : "10.32.1.2";
            machine.weave("expose", (sender == Sender.HOST ? GATEWAY : address) + "/12").orFail();
            senders.put(sender, machine(machine, "weave", literal(address), twin(address)));
        }
        // Conntrack cannot tell a protocol without ports from the stranger's masqueraded packets.
        host.namespace().ip("addr add 10.32.1.1/12 dev weave");
        host.namespace().ip("addr add fd48::10.32.1.1/64 dev weave nodad preferred_lft 0");
        host.namespace()
                .run("sysctl", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1")
                .orFail();
        stranger.namespace().ip("route add 10.32.0.0/12 via " + host.address());
        stranger.namespace().ip("route add fd48::/64 via " + host.ipv6Address());
        InetAddress ipv4 = literal(stranger.address());
        InetAddress ipv6 = literal(stranger.ipv6Address());
        senders.put(Sender.STRANGER, machine(stranger, "port3", ipv4, ipv6));
        tunnels.put(Sender.STRANGER, keep(stranger.namespace().call(DatagramChannel::open)));
        PacketPort capture = keep(PacketPort.onLink(stranger.namespace(), "port3", true));
        receivers.put(
                Receiver.OUTSIDE,
                new End(senders.get(Sender.HOST).mac, ipv4, ipv6, capture, capture));
        // Two containers cannot masquerade a protocol without ports to the same address.
        String second = Lab.address(0, 99);
        String second6 = Lab.ipv6Address(0, 99);
        stranger.namespace().ip("addr add " + second + "/24 dev port3");
        stranger.namespace().ip("addr add " + second6 + "/64 dev port3 nodad preferred_lft 0");
        long gateway = senders.get(Sender.HOST).mac;
        outsideOfNamed = new End(gateway, literal(second), literal(second6), capture, capture);
    }

    private End machine(Host machine, String link, InetAddress ipv4, InetAddress ipv6)
            throws Exception {
        NetworkNamespace namespace = machine.namespace();
        return new End(
                mac(namespace, link),
                ipv4,
                ipv6,
                keep(PacketPort.ofStack(namespace, link, true)),
                keep(PacketPort.ofStack(namespace, link, false)));
    }

    private End end(Container container, boolean captures) throws Exception {
        NetworkNamespace namespace = container.namespace();
        return end(
                mac(namespace, "ethwe"),
                container.ip(),
                PacketPort.onLink(namespace, "ethwe", captures));
    }

    private End end(long mac, String ipv4, PacketPort port) {
        return new End(mac, literal(ipv4), twin(ipv4), keep(port), port);
    }

    private <T extends AutoCloseable> T keep(T resource) {
        open.add(resource);
        return resource;
    }

    private static InetAddress literal(String address) {
        return InetAddress.ofLiteral(address);
    }

    private static InetAddress twin(String ipv4) {
        return literal("fd48::" + ipv4);
    }

    private static long mac(NetworkNamespace namespace, String link) {
        return Long.parseLong(new RawLink(namespace, link).mac(), 16);
    }

    /** Starts streams from the peer, and waits for their lanes or big packets. */
    BulkStreams startStreams(Admission admission, boolean isFast) throws Exception {
        if (streams == Streams.NONE) {
            return BulkStreams.none();
        }
        streamSource.awaitReaches(streamSink, Host.SOON);
        if (streams == Streams.MOVING) {
            BulkStreams one = keep(BulkStreams.of(EspHosts.bulkStream(streamSource, streamSink)));
            if (admission == Admission.PASSWORD) {
                EspHosts.awaitMoved(peer);
            }
            return one;
        }
        boolean isBig =
                isFast && admission != Admission.PASSWORD && BigTcpHosts.hasVxlanSupport(peer);
        if (isBig) {
            // A socket caches its interface's limit.
            BigTcpHosts.awaitStatus(peer, "BIG TCP: on");
        }
        BulkStreams large = keep(new BulkStreams(streamSource, streamSink, STREAMS));
        if (isBig) {
            BigTcpHosts.awaitBigPackets(peer);
        } else if (!isFast) {
            double before = peer.metric(BulkStreams.ON_LANES);
            Await.until("lanes", Host.SOON, () -> peer.metric(BulkStreams.ON_LANES) > before);
        }
        return large;
    }

    /** Whether this kernel can encrypt the fast datapath. */
    boolean hasEsp() {
        String add =
                "ip xfrm state add src 192.0.2.1 dst 192.0.2.2 proto esp spi 1000 mode transport"
                        + " aead rfc4106(gcm(aes)) 0x"
                        + "00".repeat(36)
                        + " 128";
        return stranger.namespace().run(add.split(" ")).exit() == 0;
    }

    void setBridgeNetfilter(boolean isOn) {
        for (String tables : List.of("iptables", "ip6tables")) {
            host.namespace()
                    .run("sysctl", "net.bridge.bridge-nf-call-" + tables + "=" + (isOn ? 1 : 0))
                    .orFail();
        }
    }

    /**
     * Has the isolated container ping every sender, so that its port expects echoes with the
     * probes' identifier. They go to an unknown MAC, and so get no reply.
     */
    void pingFromIsolated() {
        End isolated = receivers.get(Receiver.ISOLATED);
        for (End sender :
                Stream.concat(senders.values().stream(), guests.values().stream()).toList()) {
            for (boolean isIpv4 : List.of(true, false)) {
                Payload request = new Payload(Payload.ICMP, isIpv4 ? 8 : 128);
                BoundaryPacket ping =
                        new BoundaryPacket(
                                isIpv4,
                                Destination.FLOODED,
                                false,
                                Tag.NONE,
                                Options.NONE,
                                64,
                                request);
                byte[] packet =
                        ping.packets(isolated.address(ping), sender.address(ping), -1).getFirst();
                isolated.port.send(ping.frame(isolated.mac, UNKNOWN_MAC, packet));
            }
        }
    }

    void send(Case one, Receiver receiver, int number) {
        BoundaryPacket packet = one.packet();
        Wrapper wrapper = one.route().wrapper();
        Sender sender = one.route().sender();
        End own = one.route().port().map(guests::get).orElse(senders.get(sender));
        End from =
                switch (wrapper) {
                    case NONE, FRIEND_MAC -> own;
                    case HOST_ADDRESS -> senders.get(Sender.HOST);
                    default -> senders.get(Sender.FRIEND);
                };
        long fromMac =
                switch (wrapper) {
                    case BRIDGE_MAC -> senders.get(Sender.HOST).mac;
                    case FRIEND_MAC -> senders.get(Sender.FRIEND).mac;
                    default -> wrapper.isTunnel() ? from.mac : own.mac;
                };
        boolean isByName = sender == Sender.NAMED && receiver == Receiver.OUTSIDE;
        End end = isByName ? outsideOfNamed : receivers.get(receiver);
        InetAddress to =
                switch (packet.destination()) {
                    case UNICAST, FLOODED -> end.address(packet);
                    case MULTICAST -> literal(packet.isIpv4() ? "239.0.0.99" : "ff05::63");
                    case BROADCAST -> literal(packet.isIpv4() ? "10.47.255.255" : "ff02::1");
                };
        long mac =
                switch (packet.destination()) {
                    case UNICAST -> end.mac;
                    case FLOODED -> UNKNOWN_MAC;
                    case MULTICAST -> packet.isIpv4() ? 0x0100_5E00_0063L : 0x3333_0000_0063L;
                    case BROADCAST -> packet.isIpv4() ? 0xFFFF_FFFF_FFFFL : 0x3333_0000_0001L;
                };
        for (byte[] bytes : packet.packets(from.address(packet), to, number)) {
            byte[] frame = packet.frame(fromMac, mac, bytes);
            if (wrapper.isTunnel()) {
                sendWrapped(sender, wrapper, frame);
            } else if (sender.isMachine()) {
                (packet.isIpv4() ? own.port : own.port6).send(bytes, to);
            } else if (sender == Sender.MACVLAN_GUEST) {
                sendFromMacvlan(one, frame, bytes, number);
            } else {
                own.port.send(frame);
            }
        }
    }

    /** Its frames reach a container's port with the protocol that the packet socket has claimed. */
    private void sendFromMacvlan(Case one, byte[] frame, byte[] bytes, int number) {
        // A case has two probes, one for each receiver, which claim the same protocol.
        int claimed = CLAIMED_PROTOCOLS.get(number / 2 % CLAIMED_PROTOCOLS.size());
        if (one.route().wrapper() == Wrapper.OTHER_ETHER_TYPE) {
            boolean isIpv4 = one.packet().isIpv4();
            claimed = isIpv4 ? Ethernet.TYPE_IPV4 : Ethernet.TYPE_IPV6;
            short other = (short) (isIpv4 ? Ethernet.TYPE_IPV6 : Ethernet.TYPE_IPV4);
            ByteBuffer.wrap(frame).putShort(frame.length - bytes.length - Short.BYTES, other);
        }
        senders.get(Sender.MACVLAN_GUEST).port.sendAs(frame, claimed);
    }

    private void sendWrapped(Sender sender, Wrapper wrapper, byte[] frame) {
        ByteBuffer datagram = ByteBuffer.allocate(frame.length + 20);
        if (wrapper == Wrapper.SLEEVE) {
            for (Host name : List.of(peer, peer, host)) {
                BoundaryPacket.putMac(
                        datagram, Long.parseLong(name.peerName().replace(":", ""), 16));
            }
            datagram.putShort((short) frame.length);
        } else {
            datagram.putInt(8 << 24).putInt(networkId << 8);
        }
        boolean isIpv6 = wrapper == Wrapper.VXLAN_IN_IPV6;
        End bridge = senders.get(Sender.HOST);
        InetAddress to =
                sender == Sender.STRANGER
                        ? literal(isIpv6 ? host.ipv6Address() : host.address())
                        : isIpv6 ? bridge.ipv6 : bridge.ipv4;
        int port = Host.OVERLAY_PORT + (wrapper == Wrapper.SLEEVE ? 0 : 1);
        try {
            tunnels.get(sender).send(datagram.put(frame).flip(), new InetSocketAddress(to, port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reports the number of each probe that has arrived since the last call. */
    void collect(ObjIntConsumer<Receiver> arrived) {
        receivers.forEach((receiver, end) ->
                end.port.drain(frame ->
                        BoundaryPacket.findNumber(
                                frame, number -> arrived.accept(receiver, number))));
    }

    @Override
    public void close() {
        for (AutoCloseable resource : open) {
            try {
                resource.close();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }
}
