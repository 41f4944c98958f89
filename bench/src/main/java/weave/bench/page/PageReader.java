package weave.bench.page;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import weave.bench.lab.BenchException;
import weave.bench.lab.Namespace;

/** Reads the events of a page as a browser does, and counts their bytes. */
final class PageReader implements AutoCloseable {
    private static final int HTTP_PORT = 6784;

    private final Socket socket;
    private final FutureTask<Void> reading;
    private final double firstMillis;
    private final AtomicLong bytes = new AtomicLong();

    /**
     * Returns when the whole state is there.
     *
     * @param look at what to look closely; empty for nothing
     */
    PageReader(Namespace host, String look) {
        long begin = System.nanoTime();
        socket = host.call(() -> new Socket(InetAddress.getLoopbackAddress(), HTTP_PORT));
        try {
            String query = look.isEmpty() ? "" : "?look=" + look;
            String request = "GET /page/events" + query + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            InputStream in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
            // The head ends with an empty line, and so does each event.
            readToEmptyLine(in);
            readToEmptyLine(in);
            firstMillis = (System.nanoTime() - begin) / 1e6;
            reading = host.begin("reader", () -> count(in));
        } catch (IOException refused) {
            throw new BenchException(
                    "cannot read the page's event stream: " + refused.getMessage());
        }
    }

    private void readToEmptyLine(InputStream in) throws IOException {
        int newlines = 0;
        while (newlines < 2) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the daemon closed the connection");
            }
            bytes.incrementAndGet();
            newlines = next == '\n' ? newlines + 1 : next == '\r' ? newlines : 0;
        }
    }

    private Void count(InputStream in) {
        byte[] piece = new byte[1 << 16];
        try {
            for (int read = in.read(piece); read >= 0; read = in.read(piece)) {
                bytes.addAndGet(read);
            }
        } catch (IOException _) {
            // Closed.
        }
        return null;
    }

    /** From the question to the last byte of the whole state. */
    double firstMillis() {
        return firstMillis;
    }

    long bytes() {
        return bytes.get();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException _) {
            // Then it is closed already.
        }
        Namespace.await(reading);
    }
}
