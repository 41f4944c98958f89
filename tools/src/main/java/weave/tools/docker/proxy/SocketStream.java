package weave.tools.docker.proxy;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import weave.tools.support.http.HttpAddress;

/** A unix or TCP socket. */
record SocketStream(SocketChannel channel) implements DuplexStream {
    /** A reachable host responds much sooner. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** Connects to {@code address}. */
    static SocketStream to(HttpAddress address) throws IOException {
        return switch (address) {
            case HttpAddress.Unix(Path path) ->
                    new SocketStream(SocketChannel.open(UnixDomainSocketAddress.of(path)));
            case HttpAddress.Tcp tcp -> {
                SocketChannel channel = SocketChannel.open();
                try {
                    channel.socket().connect(tcp.address(), (int) CONNECT_TIMEOUT.toMillis());
                    configureTcp(channel);
                } catch (IOException e) {
                    channel.close();
                    throw e;
                }
                yield new SocketStream(channel);
            }
            case HttpAddress.Off _ -> throw new IOException("no Docker API address is configured");
        };
    }

    /**
     * Sends keystrokes and log lines without delay, and detects a dead peer on a connection that
     * may be idle for days.
     */
    static void configureTcp(SocketChannel tcp) throws IOException {
        tcp.setOption(StandardSocketOptions.TCP_NODELAY, true);
        tcp.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    }

    @Override
    public int read(byte[] into) throws IOException {
        return channel.read(ByteBuffer.wrap(into));
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(bytes, from, length);
        while (rest.hasRemaining()) {
            channel.write(rest);
        }
    }

    @Override
    public void shutdownOutput() throws IOException {
        channel.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
