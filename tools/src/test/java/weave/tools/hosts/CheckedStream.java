package weave.tools.hosts;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;

/** A seeded stream of bytes whose receiver compares each with what was sent. */
final class CheckedStream {
    private static final int CHUNK = 1 << 16;

    private final byte[] random = new byte[CHUNK];
    private final long bytes;

    private CheckedStream(long seed, long bytes) {
        new Random(seed).nextBytes(random);
        this.bytes = bytes;
    }

    /** Sends so many bytes each way at once; fails at the first error or wrong byte. */
    static void exchange(SocketChannel left, SocketChannel right, long bytes) throws Exception {
        CheckedStream there = new CheckedStream(1, bytes);
        CheckedStream back = new CheckedStream(2, bytes);
        List<Callable<Void>> tasks =
                List.of(
                        () -> there.send(left),
                        () -> there.receive(right),
                        () -> back.send(right),
                        () -> back.receive(left));
        CompletionService<Void> ended =
                new ExecutorCompletionService<>(task -> Thread.ofPlatform().daemon().start(task));
        for (Callable<Void> task : tasks) {
            var _ = ended.submit(task);
        }
        for (int i = 0; i < tasks.size(); i++) {
            ended.take().get();
        }
    }

    private Void send(SocketChannel channel) throws IOException {
        ByteBuffer chunk = ByteBuffer.wrap(random.clone());
        for (long offset = 0; offset < bytes; offset += CHUNK) {
            prepare(chunk, offset);
            while (chunk.hasRemaining()) {
                channel.write(chunk);
            }
        }
        return null;
    }

    private Void receive(SocketChannel channel) throws IOException {
        ByteBuffer expected = ByteBuffer.wrap(random.clone());
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK);
        for (long offset = 0; offset < bytes; offset += CHUNK) {
            prepare(expected, offset);
            chunk.clear().limit(expected.limit());
            while (chunk.hasRemaining()) {
                if (channel.read(chunk) < 0) {
                    throw new IOException(
                            "ended after "
                                    + (offset + chunk.position())
                                    + " of "
                                    + bytes
                                    + " bytes");
                }
            }
            int wrong = chunk.flip().mismatch(expected);
            if (wrong >= 0) {
                throw new AssertionError(
                        "byte " + (offset + wrong) + " differs from what was sent");
            }
        }
        return null;
    }

    /** Every chunk differs from the others, so that one in another's place shows. */
    private void prepare(ByteBuffer chunk, long offset) {
        chunk.clear().putLong(0, offset).limit((int) Math.min(CHUNK, bytes - offset));
    }
}
