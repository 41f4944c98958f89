package weave.kernel.vxlan;

import java.nio.ByteBuffer;

/**
 * The frame that tests whether a peer's kernel forwards, and whether its daemon runs. Other
 * implementations take it for a heartbeat of the wrong length, and ignore it. See
 * docs/protocol/fastdp.md.
 *
 * <pre>
 *   0        16          20     21      22      24          28             30      32
 *   | 0 (16) | magic (4) | kind | state | 0 (2) | token (4) | short id (2) | 0 (2) | name (8) |
 * </pre>
 */
final class ProbeFrame {
    static final int MAGIC = 16;
    static final int KIND = 20;
    static final int STATE = 21;

    /** Where a heartbeat has its length. */
    static final int HEARTBEAT_LENGTH = 22;

    static final int TOKEN = 24;
    static final int SHORT_ID = 28;

    /** The responder's peer name. */
    static final int NAME = 32;

    /** The bytes that have a meaning. */
    static final int HEADER_LENGTH = 40;

    /** "WVPR". */
    static final int MAGIC_VALUE = 0x5756_5052;

    static final int REQUEST = 1;
    static final int RESPONSE = 2;

    /** State: the responder's daemon runs. */
    static final int RUNNING = 0;

    /** State: the daemon has ended, and is expected back. */
    static final int UNATTENDED = 1;

    /** State: an operator has stopped the daemon. */
    static final int STOPPED = 2;

    private static final int LENGTH = 60;

    private ProbeFrame() {}

    static byte[] request(int shortId, int token) {
        return ByteBuffer.allocate(LENGTH)
                .putInt(MAGIC, MAGIC_VALUE)
                .put(KIND, (byte) REQUEST)
                .putInt(TOKEN, token)
                .putShort(SHORT_ID, (short) shortId)
                .array();
    }
}
