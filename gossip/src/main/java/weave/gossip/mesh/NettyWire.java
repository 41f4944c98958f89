package weave.gossip.mesh;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A TCP connection in netty's hands. Writes of one turn of the loop leave together. */
final class NettyWire extends ChannelInboundHandlerAdapter implements Wire {
    private static final InetSocketAddress UNKNOWN = new InetSocketAddress(0);

    /** After so many retransmission timeouts in a row, our data counts as unacknowledged. */
    private static final int RETRANSMITS_MAX = 2;

    /** So many doublings take any RTO beyond the kernel's limit of 120 s. */
    private static final int BACKOFF_MAX = 10;

    private final Channel channel;
    private WireListener listener;
    private boolean flushing;
    private boolean ended;

    NettyWire(Channel channel) {
        this.channel = channel;
    }

    @Override
    public InetSocketAddress localAddress() {
        return known(channel.localAddress());
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return known(channel.remoteAddress());
    }

    @Override
    public void start(WireListener newListener) {
        listener = newListener;
        if (channel.isActive()) {
            channel.config().setAutoRead(true);
        } else {
            channel.eventLoop().execute(() -> end(END));
        }
    }

    @Override
    public void write(byte[] bytes) {
        if (ended) {
            return;
        }
        channel.write(Unpooled.wrappedBuffer(bytes));
        if (!flushing) {
            flushing = true;
            channel.eventLoop().execute(this::flush);
        }
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        if (pending != null && pending.totalPendingWriteBytes() > PENDING_MAX) {
            channel.eventLoop().execute(() -> end("send buffer overflow: the peer is not reading"));
        }
    }

    @Override
    public long roundTripMicros() {
        return tcpInfo().map(EpollTcpInfo::rtt).orElse(0L);
    }

    @Override
    public boolean isAcknowledged(long nanos) {
        // The segments of a host that receives nothing have the ACK flag too.
        return tcpInfo()
                .filter(info -> info.retransmits() < RETRANSMITS_MAX)
                .filter(info -> TimeUnit.MILLISECONDS.toNanos(info.lastAckRecv()) < nanos)
                .isPresent();
    }

    @Override
    public long retransmitIntervalNanos() {
        return tcpInfo().map(NettyWire::retransmitIntervalOf).orElse(0L);
    }

    @Override
    public int descriptor() {
        return channel instanceof EpollSocketChannel socket && channel.isActive()
                ? socket.fd().intValue()
                : -1;
    }

    @Override
    public boolean writable() {
        return channel.isWritable();
    }

    @Override
    public void close() {
        ended = true;
        channel.flush();
        channel.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf buffer = (ByteBuf) message;
        try {
            if (!ended) {
                byte[] chunk = new byte[buffer.readableBytes()];
                buffer.readBytes(chunk);
                listener.received(chunk);
            }
        } finally {
            buffer.release();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (!ended && channel.isWritable() && listener != null) {
            listener.writable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end(END);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        end(NettyTrouble.text(cause));
    }

    /** An address that may be missing, as a connection may be reset while it is accepted. */
    private static InetSocketAddress known(SocketAddress address) {
        return address instanceof InetSocketAddress known ? known : UNKNOWN;
    }

    /** Empty once the connection has ended. */
    private Optional<EpollTcpInfo> tcpInfo() {
        return channel instanceof EpollSocketChannel socket && channel.isActive()
                ? Optional.of(socket.tcpInfo())
                : Optional.empty();
    }

    private static long retransmitIntervalOf(EpollTcpInfo info) {
        long timeout = TimeUnit.MICROSECONDS.toNanos(info.rto());
        if (info.retransmits() > 0) {
            return timeout;
        }
        // Data that this host refuses to send waits for the probe timer, which keeps the RTO.
        return info.probes() > 0 ? timeout << Math.min(info.backoff(), BACKOFF_MAX) : 0;
    }

    private void flush() {
        flushing = false;
        channel.flush();
    }

    private void end(String reason) {
        if (ended) {
            return;
        }
        ended = true;
        channel.close();
        if (listener != null) {
            listener.closed(reason);
        }
    }
}
