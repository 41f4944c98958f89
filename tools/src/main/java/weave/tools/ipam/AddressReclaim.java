package weave.tools.ipam;

import java.io.IOException;
import java.util.OptionalLong;

/** Reclaims the addresses of departed peers. The methods block. */
public interface AddressReclaim {
    /** Whether no peer is connected to this one. False while the local peer is isolated. */
    boolean isGone(String peer) throws IOException;

    /**
     * Takes over a peer's addresses, and returns once that is persisted.
     *
     * @return the number of free addresses gained; empty if the peer has returned meanwhile
     */
    OptionalLong takeOver(String peer) throws IOException;
}
