package weave.tools.docker.proxy;

import java.io.Closeable;
import java.io.IOException;
import weave.tools.support.http.MessageReader;

/** A blocking connection whose two directions can be closed independently. */
interface DuplexStream extends MessageReader.Source, MessageReader.Sink, Closeable {
    /** Sends end of stream. The other side can continue to send. */
    void shutdownOutput() throws IOException;
}
