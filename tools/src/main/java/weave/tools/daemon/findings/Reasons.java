package weave.tools.daemon.findings;

/**
 * The reason codes that one component reports and another selects. Services define further codes;
 * docs/operating/findings.md lists all of them.
 */
public final class Reasons {
    public static final String NOT_READY = "NotReady";
    public static final String SERVICE_TROUBLE = "ServiceTrouble";
    public static final String UPLINK_LOSS = "UplinkLoss";
    public static final String DUPLICATE_PEER_NAME = "DuplicatePeerName";
    public static final String HOST_REVOKED = "HostRevoked";
    public static final String HOST_UNREACHABLE = "HostUnreachable";
    public static final String PEER_NOT_CONNECTED = "PeerNotConnected";
    public static final String CONNECTION_FAILED = "ConnectionFailed";
    public static final String CONNECTION_LOSSY = "ConnectionLossy";
    public static final String UDP_BLOCKED = "UdpBlocked";
    public static final String FAST_DATAPATH_BLOCKED = "FastDatapathBlocked";
    public static final String PATH_MTU_TOO_SMALL = "PathMtuTooSmall";

    private Reasons() {}
}
