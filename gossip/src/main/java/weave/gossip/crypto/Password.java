package weave.gossip.crypto;

import java.security.MessageDigest;

/** One password of a {@link Keyring}, and the label by which logs and status refer to it. */
public final class Password {
    private final String label;
    private final byte[] bytes;

    /**
     * @param bytes copied; not empty
     */
    public Password(String label, byte[] bytes) {
        if (bytes.length == 0) {
            throw new IllegalArgumentException("password " + label + " is empty");
        }
        this.label = label;
        this.bytes = bytes.clone();
    }

    public String label() {
        return label;
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    /** Whether the two are the same secret, whatever their labels. */
    public boolean matches(Password other) {
        return MessageDigest.isEqual(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Password password
                && label.equals(password.label)
                && matches(password);
    }

    @Override
    public int hashCode() {
        return label.hashCode();
    }

    /** The label alone, so that the secret never reaches a log. */
    @Override
    public String toString() {
        return label;
    }
}
