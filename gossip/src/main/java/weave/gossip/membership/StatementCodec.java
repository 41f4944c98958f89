package weave.gossip.membership;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import weave.core.peer.PeerName;

/** The kind and body of a record. Bytes after the known fields of a body are ignored. */
final class StatementCodec {
    private static final int CERTIFICATE = 1;
    private static final int INVITATION = 2;
    private static final int WITHDRAWAL = 3;
    private static final int REVOCATION = 4;
    private static final int DEMOTION = 5;

    private static final int ADMINISTRATOR = 1;
    private static final int REUSABLE = 2;
    private static final int KNOWS_DOCUMENTS = 4;
    private static final int HAS_GRANT = 8;
    private static final int DEPARTURE = 1;

    private StatementCodec() {}

    static void write(Statement statement, FieldWriter out) {
        FieldWriter body = new FieldWriter();
        int kind =
                switch (statement) {
                    case Statement.Certificate it -> {
                        body.bytes(it.key().bytes()).bytes(it.name().toBytes());
                        int role = it.isAdministrator() ? ADMINISTRATOR : 0;
                        int version = it.knowsDocuments() ? KNOWS_DOCUMENTS : 0;
                        body.u8(role | version | flagOf(it.grant())).i64(it.token());
                        write(it.grant(), body.text(it.nickName()));
                        yield CERTIFICATE;
                    }
                    case Statement.Invitation it -> {
                        int role = it.isForAdministrator() ? ADMINISTRATOR : 0;
                        body.i64(it.token()).i64(it.expires().getEpochSecond());
                        body.u8(role | (it.isReusable() ? REUSABLE : 0) | flagOf(it.grant()));
                        write(it.grant(), body);
                        yield INVITATION;
                    }
                    case Statement.Withdrawal it -> {
                        body.i64(it.token());
                        yield WITHDRAWAL;
                    }
                    case Statement.Revocation it -> {
                        write(it.lastValid(), body.bytes(it.key().bytes()));
                        if (it.isDeparture()) {
                            body.u8(DEPARTURE);
                        }
                        yield REVOCATION;
                    }
                    case Statement.Demotion it -> {
                        write(it.lastValid(), body.bytes(it.key().bytes()));
                        write(it.terms(), body);
                        yield DEMOTION;
                    }
                    case Statement.Unknown it -> it.kind();
                };
        out.u8(kind).block(body.toBytes());
    }

    static Statement read(FieldReader record) throws MembershipException {
        int kind = record.u8();
        FieldReader in = new FieldReader(record.block());
        return switch (kind) {
            case CERTIFICATE -> certificate(in);
            case INVITATION -> invitation(in);
            case WITHDRAWAL -> new Statement.Withdrawal(in.i64());
            case REVOCATION ->
                    new Statement.Revocation(
                            MemberKey.read(in),
                            digests(in),
                            in.hasMore() && (in.u8() & DEPARTURE) != 0);
            case DEMOTION -> new Statement.Demotion(MemberKey.read(in), digests(in), digests(in));
            default -> new Statement.Unknown(kind);
        };
    }

    private static Statement certificate(FieldReader in) throws MembershipException {
        MemberKey key = MemberKey.read(in);
        PeerName name = PeerName.fromBytes(in.bytes(PeerName.LENGTH));
        int flags = in.u8();
        long token = in.i64();
        return new Statement.Certificate(
                key,
                name,
                NickNames.clean(in.text()),
                (flags & ADMINISTRATOR) != 0,
                token,
                (flags & KNOWS_DOCUMENTS) != 0,
                grant(in, flags));
    }

    private static Statement invitation(FieldReader in) throws MembershipException {
        long token = in.i64();
        Instant expires = in.time();
        int flags = in.u8();
        return new Statement.Invitation(
                token,
                expires,
                (flags & REUSABLE) != 0,
                (flags & ADMINISTRATOR) != 0,
                grant(in, flags));
    }

    private static int flagOf(Grant grant) {
        return grant.equals(Grant.NONE) ? 0 : HAS_GRANT;
    }

    private static void write(Grant grant, FieldWriter out) {
        if (flagOf(grant) != 0) {
            grant.write(out);
        }
    }

    private static Grant grant(FieldReader in, int flags) throws MembershipException {
        return (flags & HAS_GRANT) == 0 ? Grant.NONE : Grant.read(in);
    }

    private static void write(List<Digest> digests, FieldWriter out) {
        out.u16(digests.size());
        digests.forEach(digest -> out.bytes(digest.bytes()));
    }

    private static List<Digest> digests(FieldReader in) throws MembershipException {
        List<Digest> digests = new ArrayList<>();
        for (int left = in.u16(); left > 0; left--) {
            digests.add(Digest.read(in));
        }
        return digests;
    }
}
