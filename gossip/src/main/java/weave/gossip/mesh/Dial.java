package weave.gossip.mesh;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One attempt to connect to a target.
 *
 * @param mayIntroduce whether a peer that is unknown so far is accepted
 * @param dialler makes an attempt
 */
record Dial(
        String target,
        InetSocketAddress address,
        boolean mayIntroduce,
        PasswordAttempt attempt,
        Consumer<Dial> dialler) {
    /** Dials again at once with the next password; returns false if there is none. */
    boolean retry(boolean isRemoteUnencrypted) {
        Optional<PasswordAttempt> next = attempt.next(isRemoteUnencrypted);
        next.ifPresent(
                later -> dialler.accept(new Dial(target, address, mayIntroduce, later, dialler)));
        return next.isPresent();
    }
}
