package weave.gossip.crypto;

import java.util.List;

/**
 * The passwords with which a host admits peers.
 *
 * @param passwords in the order in which a dialler tries them; none disables encryption
 * @param acceptsUnencrypted whether peers without a password are admitted too, as a transition
 */
public record Keyring(List<Password> passwords, boolean acceptsUnencrypted) {
    /** An acceptor tests a caller against each password, so each helps a caller that guesses. */
    public static final int PASSWORDS_MAX = 16;

    public Keyring {
        if (passwords.size() > PASSWORDS_MAX) {
            throw new IllegalArgumentException("more than " + PASSWORDS_MAX + " passwords");
        }
        passwords = List.copyOf(passwords);
    }

    /**
     * A keyring with a single password, labelled {@code password}.
     *
     * @param password {@code null} for an empty keyring
     */
    public static Keyring of(byte[] password) {
        return new Keyring(
                password == null ? List.of() : List.of(new Password("password", password)), false);
    }

    public boolean isEmpty() {
        return passwords.isEmpty();
    }
}
