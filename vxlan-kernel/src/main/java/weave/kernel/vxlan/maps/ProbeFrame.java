package weave.kernel.vxlan.maps;

import java.nio.ByteBuffer;

/**
 * The frame that tests whether a peer's kernel forwards, and whether its daemon runs. Other
 * implementations take it for a heartbeat of the wrong length, and ignore it. See
 * docs/protocol/fastdp.md.
 *
 * <pre>
 *   0        16          20     21      22      24          28             30     31  32
 *   | 0 (16) | magic (4) | kind | state | 0 (2) | token (4) | short id (2) | path | 0 | name (8) |
 * </pre>
 */
public final class ProbeFrame {
    public static final int MAGIC = 16;
    public static final int KIND = 20;
    public static final int STATE = 21;

    /** Where a heartbeat has its length. */
    public static final int HEARTBEAT_LENGTH = 22;

    public static final int TOKEN = 24;
    public static final int SHORT_ID = 28;

    /** The path that the probe takes; the response repeats it. */
    public static final int PATH = 30;

    /** The responder's peer name. */
    public static final int NAME = 32;

    /** The bytes that have a meaning. */
    public static final int HEADER_LENGTH = 40;

    /** "WVPR". */
    public static final int MAGIC_VALUE = 0x5756_5052;

    public static final int REQUEST = 1;
    public static final int RESPONSE = 2;

    /** State: the responder's daemon runs. */
    public static final int RUNNING = 0;

    /** State: the daemon has ended, and is expected back. */
    public static final int UNATTENDED = 1;

    /** State: an operator has stopped the daemon. */
    public static final int STOPPED = 2;

    /** Path: the one that container frames take at present. */
    public static final int CURRENT_PATH = 0;

    /** Path: sent directly and steered, where the hosts allow that. */
    public static final int BYPASS_PATH = 1;

    /** Path: sent by the VXLAN device, and not steered. */
    public static final int PLAIN_PATH = 2;

    /** Path: without VXLAN, in a {@code RoutedProbe}. */
    public static final int DIRECT_PATH = 3;

    private static final int LENGTH = 60;

    private ProbeFrame() {}

    public static byte[] request(int shortId, int token) {
        return request(shortId, token, CURRENT_PATH);
    }

    public static byte[] request(int shortId, int token, int path) {
        return ByteBuffer.allocate(LENGTH)
                .putInt(MAGIC, MAGIC_VALUE)
                .put(KIND, (byte) REQUEST)
                .putInt(TOKEN, token)
                .putShort(SHORT_ID, (short) shortId)
                .put(PATH, (byte) path)
                .array();
    }
}
