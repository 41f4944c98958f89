package weave.tools.kubernetes.cluster;

import com.fasterxml.jackson.core.JsonParser;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import weave.gossip.store.StateStore;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.TierApi;

/**
 * The last ClusterNetworkPolicies, for a daemon that starts while they cannot be read. The value is
 * a gzipped sequence of JSON objects, or has no bytes if that would be too large.
 */
record SavedTiers(StateStore store) {
    private static final String KEY = "cluster-network-policies";

    /** Every change of the daemon's state rewrites the whole file. */
    private static final int LENGTH_MAX = 1 << 20;

    /** Whether a daemon on this node has seen the resource installed, and not seen it removed. */
    boolean exists() {
        return store.get(KEY).isPresent();
    }

    /** Empty if none were saved, or they cannot be restored. */
    Optional<List<TieredObject>> load(Interner interner) {
        List<TieredObject> all = new ArrayList<>();
        byte[] value = store.get(KEY).orElse(new byte[0]);
        try (InputStream unzipped = new GZIPInputStream(new ByteArrayInputStream(value));
                JsonParser in = ApiClient.JSON.createParser(unzipped)) {
            while (in.nextToken() != null) {
                TieredObject.read(in, TierApi.VERSIONS.getFirst(), interner)
                        .object()
                        .ifPresent(all::add);
            }
            return Optional.of(all);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    void save(List<TieredObject> all) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Writer out =
                new OutputStreamWriter(new GZIPOutputStream(bytes), StandardCharsets.UTF_8)) {
            for (TieredObject one : all) {
                out.write(one.json());
            }
        }
        store.putOrDefer(KEY, bytes.size() <= LENGTH_MAX ? bytes.toByteArray() : new byte[0]);
    }

    void clear() throws IOException {
        store.deferringFailures(() -> store.remove(KEY));
    }
}
