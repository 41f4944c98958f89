package weave.gossip.mesh;

import java.util.List;
import java.util.Optional;
import weave.gossip.crypto.Keyring;
import weave.gossip.crypto.Password;

/**
 * The password with which a dialler makes one attempt, and those that it has left.
 *
 * @param passwords the first is used now; none for an unencrypted attempt
 * @param mayFallBack whether an unencrypted attempt follows if the acceptor has no password
 */
record PasswordAttempt(List<Password> passwords, boolean mayFallBack) {
    static PasswordAttempt first(MeshParts parts) {
        Keyring keyring = parts.keyring().get();
        return new PasswordAttempt(
                parts.members().secretsToDial(keyring), keyring.acceptsUnencrypted());
    }

    /** The attempt after this one was refused; empty if there is none. */
    Optional<PasswordAttempt> next(boolean isRemoteUnencrypted) {
        if (isRemoteUnencrypted) {
            return mayFallBack && !passwords.isEmpty()
                    ? Optional.of(new PasswordAttempt(List.of(), false))
                    : Optional.empty();
        }
        return passwords.size() > 1
                ? Optional.of(
                        new PasswordAttempt(passwords.subList(1, passwords.size()), mayFallBack))
                : Optional.empty();
    }

    /** For the log, such as {@code with password line 2}. */
    String description() {
        return passwords.isEmpty() ? "unencrypted" : "with password " + passwords.getFirst();
    }
}
