package weave.tools.hosts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import weave.testkit.NetworkNamespace;

/** Checked TCP streams of 25 MB/s together: enough for lanes, and for packets above 64 KB. */
public final class BulkStreams implements AutoCloseable {
    public static final String ON_LANES = "weave_dataplane_datagrams_sent_on_lanes_total";

    private static final int BYTES_PER_PAUSE = 512 * 1024;

    private final List<SteadyStream> streams = new ArrayList<>();

    private BulkStreams() {}

    static BulkStreams none() {
        return new BulkStreams();
    }

    static BulkStreams of(SteadyStream stream) {
        BulkStreams one = new BulkStreams();
        one.streams.add(stream);
        return one;
    }

    BulkStreams(Container from, Container to, int count) throws Exception {
        this(from.namespace(), to.namespace(), to.ip(), count);
    }

    public BulkStreams(NetworkNamespace from, NetworkNamespace to, String address, int count)
            throws Exception {
        for (int i = 0; i < count; i++) {
            streams.add(SteadyStream.between(from, to, address, BYTES_PER_PAUSE / count));
        }
    }

    /** Waits until every stream has delivered further blocks. */
    public void awaitAll() {
        streams.forEach(stream -> stream.awaitMore(10, Host.SOON));
    }

    @Override
    public void close() throws IOException {
        for (SteadyStream stream : streams) {
            stream.close();
        }
    }
}
