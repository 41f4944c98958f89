package weave.gossip.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import weave.core.peer.PeerName;

/**
 * A host's certificate, after those of the administrators that lead to it from the founder. With it
 * a host is admitted by a member whose log does not have these records yet. The founder's is empty.
 */
public record Credential(List<LogRecord> path) {
    /** Generations of administrators. It bounds the signatures that a caller can have verified. */
    static final int LENGTH_MAX = 64;

    public Credential {
        path = List.copyOf(path);
    }

    /** Parses a credential, without verifying it. */
    public static Credential read(FieldReader in) throws MembershipException {
        int count = in.u8();
        if (count > LENGTH_MAX) {
            throw new MembershipException("a credential has too many certificates");
        }
        List<LogRecord> path = new ArrayList<>();
        while (path.size() < count) {
            path.add(LogRecord.read(in));
        }
        return new Credential(path);
    }

    public void write(FieldWriter out) {
        out.u8(path.size()).bytes(LogRecord.encodeAll(path));
    }

    /** Whether it leads from the founder to a key with a peer name. It may have been revoked. */
    public boolean certifies(LogRecord founding, MemberKey key, PeerName name) {
        return Optional.of(founding)
                .filter(LogRecord::isFounding)
                .flatMap(root -> verify(root, _ -> false))
                .map(LogRecord::certificate)
                .filter(it -> it.key().equals(key) && it.name().equals(name))
                .isPresent();
    }

    /**
     * The host's own certificate.
     *
     * @param known records whose signatures need no verifying
     * @return empty unless each certificate is signed by the administrator of the one before
     */
    Optional<LogRecord> verify(LogRecord founding, Predicate<LogRecord> known) {
        LogRecord issuer = founding;
        for (LogRecord record : path) {
            boolean isValid =
                    issuer.beginsTerm()
                            && record.term().equals(issuer.id())
                            && record.statement() instanceof Statement.Certificate
                            && (known.test(record)
                                    || record.isSignedBy(issuer.certificate().key()));
            if (!isValid) {
                return Optional.empty();
            }
            issuer = record;
        }
        return Optional.of(issuer);
    }
}
