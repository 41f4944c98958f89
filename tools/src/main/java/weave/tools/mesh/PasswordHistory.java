package weave.tools.mesh;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import weave.gossip.crypto.Password;
import weave.gossip.hash.Sha256;
import weave.gossip.store.StateStore;
import weave.tools.daemon.BackgroundValue;

/**
 * Knows whether a password has been removed, also across restarts. The state file holds a salt and
 * 16 bits of each password's hash: enough to notice a change, and too few to confirm a guess. Used
 * on the control loop.
 */
final class PasswordHistory {
    private static final String KEY = "password-checksums";
    private static final int SALT_LENGTH = 16;

    private final BackgroundValue saved;
    private final byte[] salt = new byte[SALT_LENGTH];
    private final Set<Short> recorded = new TreeSet<>();
    private Set<Short> current = Set.of();
    private boolean isAnyRemoved;
    private boolean isKnown;

    PasswordHistory(StateStore store) {
        this.saved = new BackgroundValue(store, KEY);
        new SecureRandom().nextBytes(salt);
        store.get(KEY).filter(value -> value.length >= SALT_LENGTH).ifPresent(this::read);
    }

    private void read(byte[] value) {
        ByteBuffer buffer = ByteBuffer.wrap(value).get(salt);
        while (buffer.remaining() >= Short.BYTES) {
            recorded.add(buffer.getShort());
        }
        isKnown = true;
    }

    /** Records the passwords in use. Without a history, any password may have been removed. */
    void use(List<Password> passwords) {
        current = passwords.stream().map(this::checksum).collect(Collectors.toSet());
        isAnyRemoved |= !current.containsAll(recorded) || (!isKnown && !current.isEmpty());
        isKnown = true;
        if (recorded.addAll(current)) {
            write();
        }
    }

    /** Whether this process, or its predecessor, had a password that is no longer in use. */
    boolean isAnyRemoved() {
        return isAnyRemoved;
    }

    /** Spares the next start the removals so far. Call it once their peers are cut off. */
    void settle() {
        if (recorded.retainAll(current)) {
            write();
        }
    }

    private void write() {
        ByteBuffer value = ByteBuffer.allocate(SALT_LENGTH + recorded.size() * Short.BYTES);
        value.put(salt);
        recorded.forEach(value::putShort);
        saved.set(value.array());
    }

    private short checksum(Password password) {
        return ByteBuffer.wrap(Sha256.of(salt, password.bytes())).getShort();
    }
}
