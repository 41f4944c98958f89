package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.Socket;
import java.util.concurrent.FutureTask;

/** A limit of the CNI plugin {@code bandwidth}, and the check that a connection obeys it. */
record RateLimit(int bytesPerSecond, int burstBytes) {
    /** Less than the queue holds, so that TCP loses no packet and never backs off. */
    private static final int SEND_BUFFER_BYTES = 16_000;

    private static final int TRANSFER_TIMEOUT_MILLIS = 30_000;

    /** The plugin's settings for {@code ingress} or {@code egress}, as members of a JSON object. */
    String settings(String direction) {
        return "\"%1$sRate\":%2$d,\"%1$sBurst\":%3$d"
                .formatted(direction, bytesPerSecond * Byte.SIZE, burstBytes * Byte.SIZE);
    }

    /** The upper bound is generous, so that a busy machine cannot fail it. */
    void assertObeyed(Socket from, Socket to, String direction) throws Exception {
        byte[] data = new byte[burstBytes + bytesPerSecond];
        from.setSendBufferSize(SEND_BUFFER_BYTES);
        long began = System.nanoTime();
        FutureTask<Void> writing =
                new FutureTask<>(() -> {
                    from.getOutputStream().write(data);
                    return null;
                });
        Thread.ofPlatform().daemon().start(writing);
        to.setSoTimeout(TRANSFER_TIMEOUT_MILLIS);
        to.getInputStream().skipNBytes(data.length);
        writing.get();
        double seconds = (System.nanoTime() - began) / 1e9;
        assertTrue(seconds > 0.9 && seconds < 30, direction + " took " + seconds + " s");
    }
}
