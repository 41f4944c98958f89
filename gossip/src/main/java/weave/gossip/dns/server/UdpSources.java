package weave.gossip.dns.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Opens a socket for each address at which a server for all addresses is asked. An answer has to
 * come from the address that was asked, but if an interface has several, the kernel might choose
 * another one. Once such a socket is there, it also gets the queries to its address.
 */
final class UdpSources {
    /**
     * The most addresses that get a socket; answers from others leave from the address that the
     * kernel chooses.
     */
    private static final int SOCKETS_MAX = 256;

    private final Function<InetAddress, ChannelFuture> opener;
    private final Channel anyAddress;
    private final Map<InetAddress, ChannelFuture> sockets = new HashMap<>();

    /**
     * @param opener makes the socket of an address
     * @param anyAddress the socket of all addresses
     */
    UdpSources(Function<InetAddress, ChannelFuture> opener, Channel anyAddress) {
        this.opener = opener;
        this.anyAddress = anyAddress;
    }

    /** Sends {@code answer}, which is taken over, from {@code source}. */
    void send(InetAddress source, DatagramPacket answer) {
        ChannelFuture socket = sockets.get(source);
        if (socket == null && sockets.size() < SOCKETS_MAX && UpstreamServers.isLocal(source)) {
            socket = opener.apply(source);
            sockets.put(source, socket);
        }
        if (socket == null) {
            anyAddress.writeAndFlush(answer, anyAddress.voidPromise());
            return;
        }
        Channel own = socket.channel();
        socket.addListener(opened -> {
            Channel channel = opened.isSuccess() ? own : anyAddress;
            channel.writeAndFlush(answer, channel.voidPromise());
        });
    }

    /**
     * Leaves new queries to the socket of all addresses; those already queued are still answered.
     * The kernel delivers no datagrams from others to a socket that is connected to itself.
     */
    void stopReceiving() {
        for (ChannelFuture socket : sockets.values()) {
            socket.addListener(opened -> {
                if (opened.isSuccess()) {
                    // Not through the channel, which would then attribute queries to that address.
                    UnixChannel channel = (UnixChannel) socket.channel();
                    new Socket(channel.fd().intValue()).connect(channel.localAddress());
                }
            });
        }
    }

    void close() {
        sockets.values().forEach(socket -> socket.channel().close());
    }
}
