package weave.gossip.wire;

import java.util.Arrays;
import weave.gossip.crypto.SecretBox;

/**
 * Encrypts the messages of one direction, or leaves them in clear. Messages are numbered from 0,
 * but the numbers are not sent, because both ends count.
 */
final class MessageCipher {
    /** Weave Net's words for a wrong password. */
    static final String CANNOT_DECRYPT = "Unable to decrypt TCP msg";

    private static final MessageCipher NONE = new MessageCipher(null);

    private final SecretBox box;
    private long number;

    private MessageCipher(SecretBox box) {
        this.box = box;
    }

    /**
     * Makes the cipher of one direction.
     *
     * @param sessionKey 32 bytes, or {@code null} to leave everything in clear
     * @param dialler whether the sending side dialled
     */
    static MessageCipher of(byte[] sessionKey, boolean dialler) {
        if (sessionKey == null) {
            return NONE;
        }
        int origin = SecretBox.ORIGIN_TCP | (dialler ? SecretBox.ORIGIN_DIALLER : 0);
        return new MessageCipher(new SecretBox(sessionKey, origin));
    }

    /** The cipher that takes over with another key. Message numbers continue. */
    MessageCipher rekeyed(byte[] sessionKey, boolean dialler) {
        MessageCipher next = of(sessionKey, dialler);
        next.number = number;
        return next;
    }

    /** Whether {@link #open} would succeed now. Changes nothing. */
    boolean opens(byte[] message) {
        return box.open(number, message.clone(), 0, message.length);
    }

    /** How many bytes encryption adds to a message. */
    int overhead() {
        return box == null ? 0 : SecretBox.TAG_LENGTH;
    }

    byte[] seal(byte[] message) {
        if (box == null) {
            return message;
        }
        byte[] sealed = new byte[SecretBox.TAG_LENGTH + message.length];
        System.arraycopy(message, 0, sealed, SecretBox.TAG_LENGTH, message.length);
        box.seal(number++, sealed, SecretBox.TAG_LENGTH, message.length);
        return sealed;
    }

    /** Decrypts a message in place. */
    byte[] open(byte[] message) throws WireException {
        if (box == null) {
            return message;
        }
        if (!box.open(number++, message, 0, message.length)) {
            throw WireException.passwordMismatch(CANNOT_DECRYPT);
        }
        return Arrays.copyOfRange(message, SecretBox.TAG_LENGTH, message.length);
    }
}
