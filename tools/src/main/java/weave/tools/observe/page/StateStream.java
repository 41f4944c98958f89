package weave.tools.observe.page;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import weave.tools.support.http.EventStream;
import weave.tools.support.http.Response;

/**
 * Streams the state as server-sent events: a new client receives all of it, and from then on only
 * the changes. Not thread-safe.
 */
final class StateStream {
    private final EventStream events = new EventStream();
    private Map<String, Object> state = Map.of();
    private long atMillis;

    boolean hasClients() {
        return events.isRead();
    }

    /** Sets the state without sending an event, before the first client subscribes. */
    void begin(long nowMillis, Map<String, Object> now) {
        state = now;
        atMillis = nowMillis;
    }

    /** Sends the difference from the previous state, if there is one. */
    void update(long nowMillis, Map<String, Object> next) {
        Map<String, Object> set = new LinkedHashMap<>();
        Map<String, Object> gone = new HashMap<>(state);
        next.forEach((key, value) -> {
            if (!value.equals(gone.remove(key))) {
                set.put(key, value);
            }
        });
        state = next;
        atMillis = nowMillis;
        if (!set.isEmpty() || !gone.isEmpty()) {
            List<String> deleted = new ArrayList<>(gone.keySet());
            deleted.sort(null);
            events.offer("change", PageJson.json(new PageJson.Change(nowMillis, set, deleted)));
        }
    }

    /** The hosts that the connected clients have selected. */
    Set<String> selected() {
        return events.wishes();
    }

    /**
     * @param selected the hosts whose link measurements this client wants
     */
    Response subscribe(Set<String> selected) {
        return events.answer(
                "state",
                () -> PageJson.json(new PageJson.State(PageFiles.build(), atMillis, state)),
                selected);
    }
}
