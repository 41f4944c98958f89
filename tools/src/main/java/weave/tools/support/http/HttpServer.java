package weave.tools.support.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import weave.gossip.mesh.NettyTrouble;

/**
 * Serves routes at one address until closed. Everything a client can make us keep is bounded: the
 * clients at a time, the requests, head and body of each, the answers, and the time it all takes.
 */
public final class HttpServer implements AutoCloseable {
    /** Requests sent in one go are all taken apart before the first is answered. */
    private static final int READ_LENGTH = 4_096;

    private static final long REQUEST_DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final HttpAddress address;
    private final Channel listener;
    private final Optional<SocketFile> file;
    private final Clients clients;

    private HttpServer(
            HttpAddress address, Channel listener, Optional<SocketFile> file, Clients clients) {
        this.address = address;
        this.listener = listener;
        this.file = file;
        this.clients = clients;
    }

    /**
     * Listens at {@code address} and serves {@code routes} on {@code loop}, a unix socket for its
     * owner alone.
     *
     * @throws IOException if the address is taken or not ours; the message names it
     */
    public static HttpServer listen(EventLoopGroup loop, HttpAddress address, Routes routes)
            throws IOException {
        return listen(loop, address, Access.OWNER, routes);
    }

    /** The same for others. */
    public static HttpServer listen(
            EventLoopGroup loop, HttpAddress address, Access access, Routes routes)
            throws IOException {
        return listen(loop, address, access, routes, REQUEST_DEADLINE_NANOS);
    }

    static HttpServer listen(
            EventLoopGroup loop,
            HttpAddress address,
            Access access,
            Routes routes,
            long requestDeadlineNanos)
            throws IOException {
        Clients clients = new Clients(routes, admission(address), requestDeadlineNanos);
        ServerBootstrap bootstrap =
                new ServerBootstrap()
                        .group(loop)
                        .childOption(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new FixedRecvByteBufAllocator(READ_LENGTH).maxMessagesPerRead(1))
                        .childHandler(clients);
        return switch (address) {
            case HttpAddress.Tcp tcp -> {
                bootstrap.channel(EpollServerSocketChannel.class);
                Channel listener = started(bootstrap.bind(tcp.address()), address);
                yield new HttpServer(address, listener, Optional.empty(), clients);
            }
            case HttpAddress.Unix unix -> {
                SocketFile.Listening socket = SocketFile.listen(unix.path(), access);
                bootstrap.channelFactory(
                        () -> new EpollServerDomainSocketChannel(socket.descriptor(), true));
                Channel listener = started(bootstrap.register(), address);
                yield new HttpServer(address, listener, Optional.of(socket.file()), clients);
            }
            case HttpAddress.Off _ -> throw new IllegalArgumentException("nothing to listen at");
        };
    }

    /** The address listened at, with the port that the kernel chose if 0 was asked for. */
    HttpAddress address() {
        return listener.localAddress() instanceof InetSocketAddress bound
                ? new HttpAddress.Tcp(bound)
                : address;
    }

    /** Stops listening, lets the clients go, and removes the socket file. */
    @Override
    public void close() {
        // Before anybody could take the path for a dead one's, and put his own there.
        file.ifPresent(SocketFile::remove);
        listener.close();
        clients.close();
    }

    private static Channel started(ChannelFuture start, HttpAddress address) throws IOException {
        start.awaitUninterruptibly();
        if (!start.isSuccess()) {
            throw new IOException(
                    "cannot listen at " + address + ": " + NettyTrouble.text(start.cause()),
                    start.cause());
        }
        return start.channel();
    }

    /** Browsers do not reach unix sockets. */
    private static Consumer<HttpHeaders> admission(HttpAddress address) {
        return address instanceof HttpAddress.Unix ? _ -> {} : new HostCheck(hostName())::require;
    }

    /** As the kernel has it: asking a name server could take long. */
    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException _) {
            return "localhost";
        }
    }
}
