package weave.tools.discovery;

import java.io.IOException;
import java.util.List;

/** A list of peers that is kept outside the mesh. */
interface PeerSource {
    /** The flag that configures it. */
    String flag();

    /** The flag's value. */
    String value();

    /**
     * Returns the whole list, each peer as {@code host[:port]}. Blocks.
     *
     * @throws IOException if any part is unavailable or invalid; the message is one line
     */
    List<String> read() throws IOException, InterruptedException;
}
