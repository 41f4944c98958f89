package weave.gossip.dns.server;

import io.netty.bootstrap.AbstractBootstrap;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.gossip.dns.DnsName;
import weave.gossip.dns.NameIndex;
import weave.gossip.mesh.NettyTrouble;

/** Answers questions at one address, by UDP and by TCP, until closed. */
public final class DnsServer implements AutoCloseable {
    public static final String ADDRESS_DEFAULT = "0.0.0.0:53";

    /** How long each server upstream has to answer, by default. */
    public static final Duration UPSTREAM_TIMEOUT_DEFAULT = Duration.ofSeconds(5);

    private static final long CLOSE_SECONDS = 5;

    /** Long enough for most upstream servers to respond, too. */
    private static final long DRAIN_MILLIS = 100;

    /** How many datagrams are taken from the kernel at once. */
    private static final int BATCH = 32;

    private static final int SOCKET_BUFFER_BYTES = 1 << 20;
    private static final int TCP_READ_BYTES = 4_096;
    private static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(64 << 10, 256 << 10);

    private static final SocketOpener HERE = Supplier::get;

    private final EventLoopGroup group;
    private final UpstreamServers upstream;
    private final DnsCounters counters = new DnsCounters();
    private InetSocketAddress address;
    private Queries queries;
    private Optional<Sockets> inherited = Optional.empty();
    private boolean isFreeBind;
    private Channel tcpListener;
    private Channel udpListener;

    /** {@code null} unless it listens on all addresses. Used on the server's thread. */
    private UdpSources sources;

    /** The descriptors of a server's listening sockets. */
    public record Sockets(int tcp, int udp) {}

    private DnsServer(EventLoopGroup group, UpstreamServers upstream) {
        this.group = group;
        this.upstream = upstream;
    }

    /**
     * Starts to answer whoever can reach the address.
     *
     * @param address IPv4 or IPv6, one or all; with port 0 the kernel chooses one
     * @param domain the domain of the names in the index
     * @param upstreamTimeout how long each server upstream has to answer
     * @throws IOException if the address is taken or not ours; the message names it
     */
    public static DnsServer listen(
            InetSocketAddress address,
            String domain,
            NameIndex index,
            UpstreamServers upstream,
            Duration upstreamTimeout)
            throws IOException {
        return listen(address, domain, index, upstream, upstreamTimeout, _ -> true);
    }

    /**
     * Starts to answer.
     *
     * @param address IPv4 or IPv6, one or all; with port 0 the kernel chooses one
     * @param domain the domain of the names in the index
     * @param upstreamTimeout how long each server upstream has to answer
     * @param admitted whose questions are answered; asked on the server's thread for each question,
     *     so it has to be quick. Others are refused
     * @throws IOException if the address is taken or not ours; the message names it
     */
    public static DnsServer listen(
            InetSocketAddress address,
            String domain,
            NameIndex index,
            UpstreamServers upstream,
            Duration upstreamTimeout,
            Predicate<InetAddress> admitted)
            throws IOException {
        return listenWithViews(
                address,
                domain,
                index,
                upstream,
                upstreamTimeout,
                client -> admitted.test(client) ? ClientView.UNRESTRICTED : ClientView.REFUSED);
    }

    /**
     * Starts a server whose responses depend on the client.
     *
     * @param views by the client's address; called on the server's thread for each query, so it
     *     must not block
     * @throws IOException if the address is taken or not ours; the message names it
     */
    public static DnsServer listenWithViews(
            InetSocketAddress address,
            String domain,
            NameIndex index,
            UpstreamServers upstream,
            Duration upstreamTimeout,
            Function<InetAddress, ClientView> views)
            throws IOException {
        return listen(
                address, domain, index, upstream, upstreamTimeout, views, TcpQueries.IDLE_NANOS);
    }

    /** Like {@link #listenWithViews}, at an address that the host may get only later. */
    public static DnsServer listenWithFreeBind(
            InetSocketAddress address,
            String domain,
            NameIndex index,
            UpstreamServers upstream,
            Duration upstreamTimeout,
            Function<InetAddress, ClientView> views)
            throws IOException {
        DnsServer server = new DnsServer(newGroup(), upstream);
        server.isFreeBind = true;
        server.openOrClose(address, domain, index, upstreamTimeout, views, TcpQueries.IDLE_NANOS);
        return server;
    }

    static DnsServer listen(
            InetSocketAddress address,
            String domain,
            NameIndex index,
            UpstreamServers upstream,
            Duration upstreamTimeout,
            Function<InetAddress, ClientView> views,
            long idleNanos)
            throws IOException {
        DnsServer server = new DnsServer(newGroup(), upstream);
        server.openOrClose(address, domain, index, upstreamTimeout, views, idleNanos);
        return server;
    }

    /**
     * Like {@link #listenWithViews}, on sockets that another server has bound to the address. The
     * server owns them. Queries wait in the kernel until {@link #resume}.
     */
    public static DnsServer adopt(
            Sockets sockets,
            InetSocketAddress address,
            String domain,
            NameIndex index,
            UpstreamServers upstream,
            Duration upstreamTimeout,
            Function<InetAddress, ClientView> views)
            throws IOException {
        DnsServer server = new DnsServer(newGroup(), upstream);
        server.inherited = Optional.of(sockets);
        server.openOrClose(address, domain, index, upstreamTimeout, views, TcpQueries.IDLE_NANOS);
        return server;
    }

    /** Begins to read the sockets of {@link #adopt}. */
    public void resume() {
        tcpListener.config().setAutoRead(true);
        udpListener.config().setAutoRead(true);
    }

    /** The listening sockets, for a successor. They stay this server's. */
    public Sockets sockets() {
        return new Sockets(
                ((UnixChannel) tcpListener).fd().intValue(),
                ((UnixChannel) udpListener).fd().intValue());
    }

    /** Leaves new queries in the {@link #sockets}, and answers those in its other sockets. */
    public void drain() {
        EventLoop loop = udpListener.eventLoop();
        Runnable stop =
                () -> {
                    tcpListener.config().setAutoRead(false);
                    udpListener.config().setAutoRead(false);
                    if (sources != null) {
                        sources.stopReceiving();
                    }
                };
        loop.submit(stop).awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        loop.schedule(() -> {}, DRAIN_MILLIS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    }

    private static EventLoopGroup newGroup() {
        return new MultiThreadIoEventLoopGroup(
                1,
                Thread.ofPlatform().name("weaved-dns").daemon(true).factory(),
                EpollIoHandler.newFactory());
    }

    private void openOrClose(
            InetSocketAddress wanted,
            String domain,
            NameIndex index,
            Duration upstreamTimeout,
            Function<InetAddress, ClientView> views,
            long idleNanos)
            throws IOException {
        try {
            open(wanted, domain, index, upstreamTimeout, views, idleNanos);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Also listens on a loopback address, at ports that the kernel chooses. The listener has its
     * own limit of TCP connections, so its clients cannot use up those of others.
     *
     * @param opener creates the two sockets
     * @param views as for {@link #listenWithViews}
     * @throws IOException if a socket cannot be opened
     */
    public Listener addListener(
            InetAddress loopback, SocketOpener opener, Function<InetAddress, ClientView> views)
            throws IOException {
        InetSocketAddress anyPort = new InetSocketAddress(loopback, 0);
        Queries own = queries.withViews(views);
        int connections = TcpQueries.CONNECTIONS_PER_CLIENT_MAX;
        Shares clients = new Shares(connections, connections);
        ServerBootstrap tcpServer =
                tcp(newTcp(loopback, opener), own, clients, TcpQueries.IDLE_NANOS);
        Channel tcp = bound(anyPort, tcpServer.bind(anyPort));
        try {
            Bootstrap udpServer = udp(newUdp(loopback, opener), new UdpQueries(own, null));
            return new Listener(bound(anyPort, udpServer.bind(anyPort)), tcp);
        } catch (IOException | RuntimeException e) {
            tcp.close();
            throw e;
        }
    }

    /** The sockets of {@link #addListener}. Closing the server closes them too. */
    public static final class Listener implements AutoCloseable {
        private final Channel udp;
        private final Channel tcp;

        private Listener(Channel udp, Channel tcp) {
            this.udp = udp;
            this.tcp = tcp;
        }

        public InetSocketAddress udpAddress() {
            return (InetSocketAddress) udp.localAddress();
        }

        public InetSocketAddress tcpAddress() {
            return (InetSocketAddress) tcp.localAddress();
        }

        @Override
        public void close() {
            udp.close();
            tcp.close();
        }
    }

    /** The address at which it listens. */
    public InetSocketAddress address() {
        return address;
    }

    /** The servers that are asked about names that are not ours. */
    public List<InetSocketAddress> upstream() {
        return upstream.current();
    }

    /** Counts of what became of the queries so far. May be read by any thread. */
    public DnsCounters counters() {
        return counters;
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS);
        group.terminationFuture().awaitUninterruptibly(2 * CLOSE_SECONDS, TimeUnit.SECONDS);
    }

    private void open(
            InetSocketAddress wanted,
            String domain,
            NameIndex index,
            Duration upstreamTimeout,
            Function<InetAddress, ClientView> views,
            long idleNanos)
            throws IOException {
        EventLoop loop = group.next();
        // Without any timer the loop would wake every second to see whether there is one.
        loop.scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.DAYS);
        byte[] domainName =
                DnsName.wire(domain)
                        .map(DnsName::lower)
                        .orElseThrow(() -> new IllegalArgumentException("domain " + domain));
        queries =
                new Queries(
                        views,
                        new Answerer(domainName, index, new SecureRandom().nextLong()),
                        new Upstream(loop, upstream, upstreamTimeout.toNanos()),
                        counters,
                        loop);
        Shares clients = new Shares(TcpQueries.CLIENTS_MAX, TcpQueries.CONNECTIONS_PER_CLIENT_MAX);
        ChannelFactory<ServerChannel> socket =
                inherited.isPresent()
                        ? () -> new EpollServerSocketChannel(inherited.orElseThrow().tcp())
                        : newTcp(wanted.getAddress(), HERE);
        // TCP first: if the kernel chooses the port, it must be one that is free for TCP.
        tcpListener = listening(wanted, tcp(socket, queries, clients, idleNanos));
        InetSocketAddress chosen = (InetSocketAddress) tcpListener.localAddress();
        address = new InetSocketAddress(wanted.getAddress(), chosen.getPort());
        upstream.begin(address);
        if (wanted.getAddress().isAnyLocalAddress()) {
            openAny();
        } else {
            UdpQueries handler = new UdpQueries(queries, null);
            udpListener = listening(address, udp(mainUdp(), handler));
        }
    }

    private void openAny() throws IOException {
        Bootstrap bootstrap =
                udp(
                        mainUdp(),
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                sources = new UdpSources(DnsServer.this::openSource, channel);
                                channel.pipeline().addLast(new UdpQueries(queries, sources));
                                channel.closeFuture().addListener(_ -> sources.close());
                            }
                        });
        // Then the recipient of an IPv4 datagram is the address that was asked.
        bootstrap.option(EpollChannelOption.IP_RECVORIGDSTADDR, true);
        udpListener = listening(address, bootstrap);
        // Not earlier, or two servers for all addresses would go unnoticed.
        udpListener.config().setOption(ChannelOption.SO_REUSEADDR, true);
    }

    private ChannelFuture openSource(InetAddress source) {
        return udp(newUdp(source, HERE), new UdpQueries(queries, null))
                .option(ChannelOption.SO_REUSEADDR, true)
                .bind(source, address.getPort());
    }

    private Channel listening(InetSocketAddress at, AbstractBootstrap<?, ?> bootstrap)
            throws IOException {
        if (inherited.isEmpty()) {
            bootstrap.option(EpollChannelOption.IP_FREEBIND, isFreeBind);
            return bound(at, bootstrap.bind(at));
        }
        bootstrap.option(ChannelOption.AUTO_READ, false);
        return bound(at, bootstrap.register());
    }

    private ChannelFactory<Channel> mainUdp() {
        return inherited.isPresent()
                ? () -> new EpollDatagramChannel(inherited.orElseThrow().udp())
                : newUdp(address.getAddress(), HERE);
    }

    private static ChannelFactory<Channel> newUdp(InetAddress listening, SocketOpener opener) {
        return () -> opener.open(() -> new EpollDatagramChannel(family(listening)));
    }

    private static ChannelFactory<ServerChannel> newTcp(
            InetAddress listening, SocketOpener opener) {
        return () -> opener.open(() -> new EpollServerSocketChannel(family(listening)));
    }

    private Bootstrap udp(ChannelFactory<Channel> socket, ChannelHandler handler) {
        return new Bootstrap()
                .group(group)
                .channelFactory(socket)
                .option(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES)
                .option(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES)
                .option(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, UdpQueries.QUERY_LENGTH_MAX)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(BATCH * UdpQueries.QUERY_LENGTH_MAX))
                .option(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(SOCKET_BUFFER_BYTES, 4 * SOCKET_BUFFER_BYTES))
                .handler(handler);
    }

    private ServerBootstrap tcp(
            ChannelFactory<ServerChannel> socket, Queries handler, Shares clients, long idleNanos) {
        Shares strangers =
                new Shares(TcpQueries.STRANGERS_MAX, TcpQueries.CONNECTIONS_PER_STRANGER_MAX);
        return new ServerBootstrap()
                .group(group)
                .channelFactory(socket)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(TCP_READ_BYTES).maxMessagesPerRead(1))
                .childHandler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                channel.pipeline()
                                        .addLast(Frames.decoder())
                                        .addLast(
                                                new TcpQueries(
                                                        handler, clients, strangers, idleNanos));
                            }
                        });
    }

    private static SocketProtocolFamily family(InetAddress address) {
        return address instanceof Inet4Address
                ? SocketProtocolFamily.INET
                : SocketProtocolFamily.INET6;
    }

    private static Channel bound(InetSocketAddress wanted, ChannelFuture binding)
            throws IOException {
        if (!binding.awaitUninterruptibly().isSuccess()) {
            throw new IOException(
                    "cannot listen for DNS on "
                            + NetUtil.toSocketAddressString(wanted)
                            + ": "
                            + NettyTrouble.text(binding.cause()));
        }
        return binding.channel();
    }
}
