package weave.tools.docker.proxy;

import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The terms on which a client was accepted.
 *
 * @param tls empty for no TLS
 * @param isCurrent false once Docker's own access control may have changed; the client is then
 *     disconnected
 */
public record Admission(Optional<ClientTls> tls, BooleanSupplier isCurrent) {
    /** Decides the terms for each TCP client. */
    @FunctionalInterface
    public interface Source {
        /**
         * May block for seconds.
         *
         * @throws IOException if no client may be accepted now
         */
        Admission get() throws IOException;
    }

    /** Terms that the operator has chosen, and that do not depend on Docker. */
    public static Source fixed(Optional<ClientTls> tls) {
        return () -> new Admission(tls, () -> true);
    }
}
