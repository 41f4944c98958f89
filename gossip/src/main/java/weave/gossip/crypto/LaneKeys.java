package weave.gossip.crypto;

import java.nio.charset.StandardCharsets;
import javax.crypto.spec.HKDFParameterSpec;

/**
 * Derives a session key for each further lane of a connection. It keeps no copy of the connection's
 * own key, so what it holds opens nothing that lane 0 has sent. See docs/protocol/crypto.md.
 */
final class LaneKeys {
    private static final byte[] SALT = "weaved lanes".getBytes(StandardCharsets.US_ASCII);
    private static final int KEY_LENGTH = 32;

    private final SecretBytes secret;

    LaneKeys(byte[] sessionKey) {
        SecretBytes own =
                new SecretBytes(
                        EpochKeys.derive(
                                HKDFParameterSpec.ofExtract()
                                        .addSalt(SALT)
                                        .addIKM(sessionKey)
                                        .thenExpand(new byte[] {0}, KEY_LENGTH)));
        secret = own;
        Wiping.after(this, own::wipe);
    }

    /** The caller wipes it. */
    byte[] of(int lane) {
        return EpochKeys.derive(
                HKDFParameterSpec.expandOnly(secret, new byte[] {(byte) lane}, KEY_LENGTH));
    }

    void wipe() {
        secret.wipe();
    }
}
