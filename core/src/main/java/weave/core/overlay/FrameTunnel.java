package weave.core.overlay;

/**
 * A TCP connection that carries an overlay's datagrams where UDP does not pass. It receives from
 * the start. Called on the control thread only.
 */
public interface FrameTunnel {
    /** Sends container frames through the tunnel from now on. Heartbeats stay on UDP. */
    void carry();

    OverlayTraffic traffic();

    /** Resets the TCP connection, and sends frames over UDP again. Idempotent. */
    void close();
}
