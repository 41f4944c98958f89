package weave.linux.socket;

/** Constants of {@code <netinet/tcp.h>}. */
public final class TcpConstants {
    public static final int TCP_KEEPIDLE = 4;
    public static final int TCP_KEEPINTVL = 5;
    public static final int TCP_USER_TIMEOUT = 18;
    public static final int TCP_NOTSENT_LOWAT = 25;

    private TcpConstants() {}
}
