package weave.gossip.membership;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import weave.core.peer.PeerName;

/** What a host needs to connect as a member: its key and certificate, and the founding record. */
public final class HostIdentity {
    private final SigningKey key;
    private final LogRecord founding;
    private final Credential credential;
    private final Statement.Certificate certificate;

    private HostIdentity(
            SigningKey key, LogRecord founding, Credential credential, LogRecord certificate) {
        this.key = key;
        this.founding = founding;
        this.credential = credential;
        this.certificate = certificate.certificate();
    }

    /**
     * Founds a network, with this host as its first administrator.
     *
     * @param random a {@code SecureRandom}, except in simulations
     */
    public static HostIdentity found(
            PeerName name, String nickName, Instant now, RandomGenerator random) {
        return found(name, nickName, List.of(), now, random);
    }

    /** The same for a founder that is in some groups. */
    public static HostIdentity found(
            PeerName name,
            String nickName,
            List<String> groups,
            Instant now,
            RandomGenerator random) {
        SigningKey key = SigningKey.generate(random);
        byte[] secret = new byte[Digest.LENGTH];
        random.nextBytes(secret);
        Statement own =
                new Statement.Certificate(
                        key.publicKey(),
                        name,
                        NickNames.clean(nickName),
                        true,
                        0,
                        true,
                        new Grant(groups, Optional.empty()));
        LogRecord founding = LogRecord.sign(key, Digest.ZERO, Digest.of(secret), 0, now, own);
        return new HostIdentity(key, founding, new Credential(List.of()), founding);
    }

    /**
     * @throws MembershipException unless the credential leads from the founder to the key
     */
    public static HostIdentity of(SigningKey key, LogRecord founding, Credential credential)
            throws MembershipException {
        LogRecord certificate =
                Optional.of(founding)
                        .filter(LogRecord::isFounding)
                        .flatMap(root -> credential.verify(root, _ -> false))
                        .orElseThrow(() -> new MembershipException("the certificate is invalid"));
        if (!certificate.certificate().key().equals(key.publicKey())) {
            throw new MembershipException("the certificate is for another key");
        }
        return new HostIdentity(key, founding, credential, certificate);
    }

    /** Reads and verifies a result of {@link #encode}. */
    public static HostIdentity decode(byte[] bytes) throws MembershipException {
        FieldReader in = new FieldReader(bytes);
        return of(SigningKey.read(in), LogRecord.read(in), Credential.read(in));
    }

    /** Includes the private key. */
    public byte[] encode() {
        FieldWriter out = new FieldWriter().bytes(key.seed());
        credential.write(out.bytes(LogRecord.encodeAll(List.of(founding))));
        return out.toBytes();
    }

    public SigningKey key() {
        return key;
    }

    public LogRecord founding() {
        return founding;
    }

    /** The credential with which the host joined. */
    public Credential credential() {
        return credential;
    }

    public Statement.Certificate certificate() {
        return certificate;
    }

    /** The network's fingerprint. */
    public Digest network() {
        return founding.id();
    }

    /** Takes the password's place between members, and so hides their names from outsiders. */
    public byte[] networkKey() {
        return Hmac.of(founding.previous().bytes(), "weaved network key", new byte[0]);
    }

    @Override
    public String toString() {
        return key.publicKey().abbreviated() + " in network " + network().abbreviated();
    }
}
