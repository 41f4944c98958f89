package weave.tools.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Protocol;
import weave.testkit.NetworkNamespace;
import weave.tools.policy.PolicyCase.End;
import weave.tools.policy.PolicyCase.Probe;

/**
 * Connections that are tried all at once. Those that must not pass go first; when all others have
 * been answered, they have had as much time, and a moment more.
 */
public final class PolicyProbes implements AutoCloseable {
    private static final Duration ALLOWED = Duration.ofSeconds(60);
    private static final Duration MOMENT = Duration.ofMillis(60);
    private static final Duration AGAIN = Duration.ofMillis(250);
    private static final int FIRST_PORT = 10_000;

    private final Map<End, NetworkNamespace> places;
    private final List<Probe> probes;
    private final Selector selector = Selector.open();
    private final List<RawSocket> sctp = new ArrayList<>();
    private final Map<Integer, Question> asked = new HashMap<>();
    private final Set<Integer> passed = new HashSet<>();

    /** Asks; who is not answered may have been lost on the way. */
    private interface Question {
        void ask() throws IOException;
    }

    /** A socket at which somebody may be reached. */
    private record Server(Protocol protocol, InetAddress address, int port) {}

    /**
     * @param places where everybody is; probes of others are left out
     */
    private PolicyProbes(Map<End, NetworkNamespace> places, List<Probe> probes) throws IOException {
        this.places = places;
        this.probes =
                probes.stream()
                        .filter(one -> places.containsKey(one.from()))
                        .filter(one -> places.containsKey(one.to()))
                        .sorted(Comparator.comparing(Probe::sign, Comparator.reverseOrder()))
                        .toList();
    }

    /** What passed and must not, or did not and must; each in a line. */
    public static List<String> wrong(Map<End, NetworkNamespace> places, List<Probe> probes)
            throws Exception {
        try (PolicyProbes all = new PolicyProbes(places, probes)) {
            return all.run();
        }
    }

    private List<String> run() throws Exception {
        for (End to : probes.stream().map(Probe::to).collect(Collectors.toSet())) {
            List<Server> servers =
                    probes.stream()
                            .filter(one -> one.to().equals(to))
                            .map(one -> new Server(one.protocol(), destination(one), one.port()))
                            .distinct()
                            .toList();
            places.get(to).call(() -> listen(servers));
        }
        for (End from : probes.stream().map(Probe::from).collect(Collectors.toSet())) {
            places.get(from).call(() -> ask(from));
        }
        Set<Integer> allowed = numbers('.').collect(Collectors.toSet());
        long end = System.nanoTime() + ALLOWED.toNanos();
        long again = System.nanoTime() + AGAIN.toNanos();
        while (!passed.containsAll(allowed) && System.nanoTime() < end) {
            hear();
            if (System.nanoTime() > again) {
                repeat(allowed);
                again = System.nanoTime() + AGAIN.toNanos();
            }
        }
        long last = System.nanoTime() + MOMENT.toNanos();
        while (System.nanoTime() < last) {
            hear();
        }
        return Stream.concat(
                        allowed.stream()
                                .filter(number -> !passed.contains(number))
                                .map(number -> probes.get(number).name() + " does not pass"),
                        numbers('X')
                                .filter(passed::contains)
                                .map(number -> probes.get(number).name() + " passes"))
                .toList();
    }

    private Stream<Integer> numbers(char sign) {
        return Stream.iterate(0, number -> number + 1)
                .limit(probes.size())
                .filter(number -> probes.get(number).sign() == sign);
    }

    private static InetAddress destination(Probe probe) {
        return address(probe.to(), probe.isIpv4());
    }

    static InetAddress address(End end, boolean isIpv4) {
        AddressPrefix address = end.address(isIpv4).orElseThrow();
        ByteBuffer bytes = ByteBuffer.allocate(isIpv4 ? Integer.BYTES : 2 * Long.BYTES);
        if (isIpv4) {
            bytes.putInt((int) address.low());
        } else {
            bytes.putLong(address.high()).putLong(address.low());
        }
        try {
            return InetAddress.getByAddress(bytes.array());
        } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void register(SelectableChannel channel, int operations, int number)
            throws IOException {
        channel.configureBlocking(false);
        channel.register(selector, operations, number);
    }

    private Void listen(List<Server> servers) throws IOException {
        for (Server server : servers) {
            InetSocketAddress at = new InetSocketAddress(server.address(), server.port());
            switch (server.protocol()) {
                case TCP ->
                        register(
                                ServerSocketChannel.open().bind(at, 1000),
                                SelectionKey.OP_ACCEPT,
                                -1);
                case UDP -> register(DatagramChannel.open().bind(at), SelectionKey.OP_READ, -1);
                case SCTP -> sctp.add(new RawSocket(Protocol.SCTP));
            }
        }
        return null;
    }

    private Void ask(End from) throws IOException {
        Optional<RawSocket> raw = Optional.empty();
        for (int number = 0; number < probes.size(); number++) {
            Probe probe = probes.get(number);
            if (probe.from().equals(from)) {
                if (probe.protocol() == Protocol.SCTP && raw.isEmpty()) {
                    raw = Optional.of(new RawSocket(Protocol.SCTP));
                    sctp.add(raw.get());
                }
                ask(number, probe, raw);
            }
        }
        return null;
    }

    private void ask(int number, Probe probe, Optional<RawSocket> raw) throws IOException {
        InetSocketAddress local = new InetSocketAddress(address(probe.from(), probe.isIpv4()), 0);
        InetSocketAddress to = new InetSocketAddress(destination(probe), probe.port());
        switch (probe.protocol()) {
            case TCP -> {
                SocketChannel client = SocketChannel.open().bind(local);
                client.configureBlocking(false);
                if (client.connect(to)) {
                    passed.add(number);
                    client.close();
                } else {
                    register(client, SelectionKey.OP_CONNECT, number);
                }
            }
            case UDP -> {
                DatagramChannel client = DatagramChannel.open().bind(local).connect(to);
                register(client, SelectionKey.OP_READ, number);
                ask(
                        number,
                        () -> client.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, number)));
            }
            case SCTP -> {
                RawSocket client = raw.orElseThrow();
                ask(
                        number,
                        () ->
                                client.send(
                                        to.getAddress(),
                                        FirstPackets.init(FIRST_PORT + number, to.getPort())));
            }
        }
    }

    private void ask(int number, Question question) throws IOException {
        asked.put(number, question);
        question.ask();
    }

    /** Who opens a TCP connection tries again by himself. */
    private void repeat(Set<Integer> allowed) throws IOException {
        for (int number : allowed) {
            if (asked.containsKey(number) && !passed.contains(number)) {
                asked.get(number).ask();
            }
        }
    }

    private void hear() throws IOException {
        selector.select(sctp.isEmpty() ? 10 : 1);
        for (SelectionKey key : selector.selectedKeys()) {
            int number = (Integer) key.attachment();
            try {
                hear(key, number);
            } catch (IOException refused) {
                // Somebody on the way says no.
                key.cancel();
            }
        }
        selector.selectedKeys().clear();
        for (RawSocket each : sctp) {
            for (var init = each.receive(); init.isPresent(); init = each.receive()) {
                passed.add((init.get().getShort(0) & 0xFFFF) - FIRST_PORT);
            }
        }
    }

    private void hear(SelectionKey key, int number) throws IOException {
        switch (key.channel()) {
            case ServerSocketChannel server -> server.accept().close();
            case SocketChannel client -> {
                if (client.finishConnect()) {
                    passed.add(number);
                    client.close();
                }
            }
            case DatagramChannel client when number >= 0 -> {
                client.read(ByteBuffer.allocate(Integer.BYTES));
                passed.add(number);
            }
            case DatagramChannel server -> {
                ByteBuffer question = ByteBuffer.allocate(Integer.BYTES);
                var from = server.receive(question);
                if (from != null) {
                    forbidden(question.getInt(0));
                    server.send(question.flip(), from);
                }
            }
            default -> throw new IllegalStateException(key.channel().toString());
        }
    }

    /** What must not arrive has passed even if the answer does not. */
    private void forbidden(int number) {
        if (probes.get(number).sign() == 'X') {
            passed.add(number);
        }
    }

    @Override
    public void close() throws IOException {
        for (SelectionKey key : List.copyOf(selector.keys())) {
            key.channel().close();
        }
        selector.close();
        sctp.forEach(RawSocket::close);
    }
}
