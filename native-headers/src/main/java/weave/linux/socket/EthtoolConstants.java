package weave.linux.socket;

/** Constants of {@code <linux/ethtool.h>} and {@code <linux/sockios.h>}. */
public final class EthtoolConstants {
    public static final long SIOCETHTOOL = 0x8946;
    public static final int ETHTOOL_GRINGPARAM = 0x10;
    public static final int ETHTOOL_GFLAGS = 0x25;
    public static final int ETHTOOL_GCHANNELS = 0x3c;
    public static final int ETH_FLAG_RXVLAN = 1 << 8;

    private EthtoolConstants() {}
}
