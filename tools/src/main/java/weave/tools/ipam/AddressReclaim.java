package weave.tools.ipam;

import java.io.IOException;
import java.util.OptionalLong;

/** The addresses of peers that are gone. Its methods wait. */
public interface AddressReclaim {
    /** Whether a peer is in nobody's sight, and we can tell, because we see others. */
    boolean isGone(String peer) throws IOException;

    /**
     * Makes a peer's addresses ours, and returns when that is saved.
     *
     * @return how many were free; empty if the peer has come back meanwhile
     */
    OptionalLong takeOver(String peer) throws IOException;
}
