package weave.linux.socket;

/** Constants of {@code <netinet/tcp.h>}. */
public final class TcpConstants {
    public static final int TCP_MAXSEG = 2;
    public static final int TCP_KEEPIDLE = 4;
    public static final int TCP_KEEPINTVL = 5;
    public static final int TCP_INFO = 11;
    public static final int TCP_USER_TIMEOUT = 18;
    public static final int TCP_REPAIR = 19;
    public static final int TCP_NOTSENT_LOWAT = 25;
    public static final int TCP_REPAIR_WINDOW = 29;
    public static final int TCP_REPAIR_ON = 1;
    public static final int TCP_REPAIR_OFF_NO_WP = -1;

    /** Where {@code struct tcp_info}, which grows with each kernel, counts retransmissions. */
    public static final int TCPI_TOTAL_RETRANS_AT = 100;

    private TcpConstants() {}
}
