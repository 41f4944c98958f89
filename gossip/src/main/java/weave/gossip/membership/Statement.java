package weave.gossip.membership;

import java.time.Instant;
import java.util.List;
import weave.core.peer.PeerName;

/** What an administrator says in a {@link LogRecord}. */
public sealed interface Statement {
    /**
     * Binds a key to a peer name. An administrator's certificate also begins a term: the chain of
     * the records that its holder signs.
     *
     * @param token the id of the invitation that was redeemed; 0 for none
     * @param knowsDocuments whether the host joined with a version that follows {@link
     *     SignedDocument}s
     */
    record Certificate(
            MemberKey key,
            PeerName name,
            String nickName,
            boolean isAdministrator,
            long token,
            boolean knowsDocuments,
            Grant grant)
            implements Statement {

        /** The same host in another role. */
        Certificate as(boolean administrator, long redeemed) {
            return new Certificate(
                    key, name, nickName, administrator, redeemed, knowsDocuments, grant);
        }
    }

    /** Announces a token. Its secret stays with the issuer. */
    record Invitation(
            long token,
            Instant expires,
            boolean isReusable,
            boolean isForAdministrator,
            Grant grant)
            implements Statement {}

    /** Ends a token early. */
    record Withdrawal(long token) implements Statement {}

    /** Ends terms of a key. Their records stay valid up to the named ones; later ones are void. */
    sealed interface Cut extends Statement {
        MemberKey key();

        /** The last valid record of each chain, and of each fork of one. */
        List<Digest> lastValid();

        /** Whether it applies to one of the key's terms. */
        boolean ends(Digest term);
    }

    /**
     * Expels a key, and ends all its terms.
     *
     * @param isDeparture whether it records that the host has left by itself
     */
    record Revocation(MemberKey key, List<Digest> lastValid, boolean isDeparture) implements Cut {
        public Revocation {
            lastValid = List.copyOf(lastValid);
        }

        public Revocation(MemberKey key, List<Digest> lastValid) {
            this(key, lastValid, false);
        }

        @Override
        public boolean ends(Digest term) {
            return true;
        }
    }

    /** Makes an administrator an ordinary member. */
    record Demotion(MemberKey key, List<Digest> lastValid, List<Digest> terms) implements Cut {
        public Demotion {
            lastValid = List.copyOf(lastValid);
            terms = List.copyOf(terms);
        }

        @Override
        public boolean ends(Digest term) {
            return terms.contains(term);
        }
    }

    /** A statement of a later version. It is stored and passed on, and has no effect. */
    record Unknown(int kind) implements Statement {}
}
