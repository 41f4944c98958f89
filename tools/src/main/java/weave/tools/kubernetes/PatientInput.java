package weave.tools.kubernetes;

import java.io.FilterInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;

/**
 * What a server sends. It ends at a deadline, even if the server sends a byte now and then, and
 * when nothing has come for a while.
 */
final class PatientInput extends FilterInputStream {
    private final Socket socket;
    private final int silenceMillis;
    private final long deadline;

    /**
     * @param silence how long the server may say nothing
     * @param whole how long all of it may take
     */
    PatientInput(Socket socket, Duration silence, Duration whole) throws IOException {
        super(socket.getInputStream());
        this.socket = socket;
        this.silenceMillis = (int) silence.toMillis();
        this.deadline = System.nanoTime() + whole.toNanos();
    }

    @Override
    public int read() throws IOException {
        bePatient();
        return super.read();
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        bePatient();
        return super.read(into, from, length);
    }

    private void bePatient() throws IOException {
        long millis = Duration.ofNanos(deadline - System.nanoTime()).toMillis();
        if (millis <= 0) {
            throw new SocketTimeoutException("too late");
        }
        socket.setSoTimeout((int) Math.min(millis, silenceMillis));
    }
}
