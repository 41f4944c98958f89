package weave.gossip.mesh;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.gossip.crypto.Keyring;
import weave.gossip.crypto.Password;
import weave.gossip.wire.ProtocolMessage;
import weave.gossip.wire.WireException;

/** Decides whether the keyring still admits the other end of an introduced connection. */
final class Authentication {
    private final Supplier<Keyring> keyring;
    private final PasswordProofs proofs;
    private final boolean hybrid;

    /**
     * @param proofs {@code null} for an unencrypted connection
     * @param hybrid whether ML-KEM went into the session key
     */
    Authentication(Supplier<Keyring> keyring, PasswordProofs proofs, boolean hybrid) {
        this.keyring = keyring;
        this.proofs = proofs;
        this.hybrid = hybrid;
    }

    boolean isEncrypted() {
        return proofs != null;
    }

    boolean exchangesProofs() {
        return proofs != null && proofs.areExchanged();
    }

    boolean isValid() {
        Keyring current = keyring.get();
        return proofs == null
                ? current.isEmpty() || current.acceptsUnencrypted()
                : !proofs.shared(current).isEmpty();
    }

    /** Sends the proofs of our passwords, if the other end takes them. */
    void prove(Consumer<ProtocolMessage> sender) {
        if (exchangesProofs()) {
            sender.accept(proofs.message(keyring.get()));
        }
    }

    /** Takes the payload of a keyring message; only if {@link #exchangesProofs}. */
    void receive(byte[] payload) throws WireException {
        proofs.receive(payload);
    }

    KeyringStatus.Neighbour status(MeshConnection connection) {
        List<Password> shared = proofs == null ? List.of() : proofs.shared(keyring.get());
        return new KeyringStatus.Neighbour(
                connection.remoteName(),
                connection.remotePeer().nickName(),
                shared.stream().map(Password::label).toList(),
                exchangesProofs(),
                hybrid);
    }
}
