package weave.gossip.membership;

import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;

/**
 * What the log says of a token.
 *
 * @param uses the number of keys that have joined with it
 * @param isWithdrawn also true if the term in which it was issued has ended
 */
public record IssuedToken(
        Statement.Invitation invitation, MemberKey issuer, int uses, boolean isWithdrawn) {
    public long id() {
        return invitation.token();
    }

    /** The id as 16 hexadecimal digits. It is no secret. */
    public String label() {
        return HexFormat.of().toHexDigits(id());
    }

    /** Why the token would not admit another host; empty if it would. */
    public Optional<Refusal> refusalAt(Instant now) {
        if (isWithdrawn) {
            return Optional.of(Refusal.TOKEN_WITHDRAWN);
        }
        if (uses > 0 && !invitation.isReusable()) {
            return Optional.of(Refusal.TOKEN_USED);
        }
        return now.isBefore(invitation.expires())
                ? Optional.empty()
                : Optional.of(Refusal.TOKEN_EXPIRED);
    }
}
