package weave.gossip.ipam;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.store.StateStore;

/**
 * Keeps the values of address management in the state's file, and waits for the disk on another
 * thread.
 */
public final class FileIpamStore implements IpamStore {
    private static final String PREFIX = "ipam-";

    private final StateStore store;
    private final ControlLoop loop;

    public FileIpamStore(StateStore store, ControlLoop loop) {
        this.store = store;
        this.loop = loop;
    }

    @Override
    public Map<String, byte[]> load() {
        Map<String, byte[]> values = new LinkedHashMap<>();
        for (String key : store.keys()) {
            if (key.startsWith(PREFIX)) {
                store.get(key).ifPresent(value -> values.put(key, value));
            }
        }
        return values;
    }

    @Override
    public void save(Map<String, byte[]> values, Consumer<String> done) {
        // The store's own description names the file, which the exception's may not.
        store.putAllApart(
                "ipam-save",
                () -> values,
                loop,
                cause -> done.accept(cause == null ? null : store.writeFailure().orElse(cause)));
    }
}
