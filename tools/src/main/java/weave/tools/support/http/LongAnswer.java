package weave.tools.support.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpContent;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;

/**
 * Where a long answer is written to. Each piece has to be taken by the client before there is a
 * next one, so a slow client makes us keep no more than that.
 */
final class LongAnswer extends OutputStream {
    static final int PIECE_LENGTH = 65_536;

    private final Channel client;
    private final ClientDeadline deadline;
    private final long lengthMax;
    private long written;

    /**
     * @param lengthMax in bytes; what is beyond would be taken for the next answer
     */
    LongAnswer(Channel client, ClientDeadline deadline, long lengthMax) {
        this.client = client;
        this.deadline = deadline;
        this.lengthMax = lengthMax;
    }

    long written() {
        return written;
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        if (length > lengthMax - written) {
            throw new IOException("more than the " + lengthMax + " bytes that were announced");
        }
        for (int sent = 0; sent < length; sent += PIECE_LENGTH) {
            send(bytes, from + sent, Math.min(length - sent, PIECE_LENGTH));
        }
        written += length;
    }

    private void send(byte[] bytes, int from, int length) throws IOException {
        ChannelPromise taken = client.newPromise();
        client.eventLoop()
                .execute(() -> {
                    deadline.restart();
                    taken.addListener(_ -> deadline.stop());
                    client.writeAndFlush(
                            new DefaultHttpContent(Unpooled.wrappedBuffer(bytes, from, length)),
                            taken);
                });
        try {
            taken.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("the client is gone").initCause(e);
        }
        if (!taken.isSuccess()) {
            throw new IOException("the client is gone", taken.cause());
        }
    }
}
