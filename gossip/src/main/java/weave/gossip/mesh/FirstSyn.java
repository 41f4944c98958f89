package weave.gossip.mesh;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * Sends a connection's first SYN with a low TTL, and ignores the ICMP "time exceeded" that would
 * abort the attempt.
 *
 * <p>The kernel ignores errors below a socket's minimum TTL. IPv4 compares the quoted TTL, which is
 * 0 or 1. IPv6 compares the error's own hop limit, so there the socket ignores all routed packets
 * until the error has passed.
 */
final class FirstSyn extends ChannelOutboundHandlerAdapter {
    private static final ChannelOption<Integer> IP_TTL =
            new IntegerUnixChannelOption("IP_TTL", 0, 2);
    private static final ChannelOption<Integer> IP_MINTTL =
            new IntegerUnixChannelOption("IP_MINTTL", 0, 21);
    private static final ChannelOption<Integer> IPV6_UNICAST_HOPS =
            new IntegerUnixChannelOption("IPV6_UNICAST_HOPS", 41, 16);
    private static final ChannelOption<Integer> IPV6_MINHOPCOUNT =
            new IntegerUnixChannelOption("IPV6_MINHOPCOUNT", 41, 73);
    private static final int SYSTEM_TTL = -1;
    private static final int HOP_LIMIT_MAX = 255;

    /** Longer than a round trip of four hops, and well before the SYN is repeated after 1 s. */
    private static final long ERROR_WAIT_MILLIS = 250;

    private final ChannelHandler next;
    private final int ttl;
    private final Runnable sent;

    /**
     * @param ttl 0 for the system's
     * @param sent runs when the SYN has left and the other end may dial
     */
    FirstSyn(ChannelHandler next, int ttl, Runnable sent) {
        this.next = next;
        this.ttl = ttl;
        this.sent = sent;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.pipeline().addLast(next);
    }

    @Override
    public void connect(
            ChannelHandlerContext context,
            SocketAddress remote,
            SocketAddress local,
            ChannelPromise promise) {
        Channel channel = context.channel();
        boolean isIpv6 = ((InetSocketAddress) remote).getAddress() instanceof Inet6Address;
        ChannelOption<Integer> ttlOption = isIpv6 ? IPV6_UNICAST_HOPS : IP_TTL;
        if (ttl > 0) {
            channel.config().setOption(ttlOption, ttl);
            channel.config()
                    .setOption(isIpv6 ? IPV6_MINHOPCOUNT : IP_MINTTL, isIpv6 ? HOP_LIMIT_MAX : 2);
        }
        context.connect(remote, local, promise);
        if (!channel.isOpen()) {
            return;
        }
        channel.config().setOption(ttlOption, SYSTEM_TTL);
        if (isIpv6 && ttl > 0) {
            channel.eventLoop()
                    .schedule(
                            () -> receiveAgain(channel), ERROR_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            sent.run();
        }
    }

    private void receiveAgain(Channel channel) {
        if (channel.isOpen()) {
            channel.config().setOption(IPV6_MINHOPCOUNT, 0);
            sent.run();
        }
    }
}
