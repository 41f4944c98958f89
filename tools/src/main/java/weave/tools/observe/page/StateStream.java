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
 * Readers of a state: each gets it as a whole, and from then on what changes. For one thread at a
 * time.
 */
final class StateStream {
    private final String build;
    private final EventStream events = new EventStream();
    private Map<String, Object> state = Map.of();
    private long atMillis;

    /**
     * @param build of the scripts that read it; those of another one are to be loaded anew
     */
    StateStream(String build) {
        this.build = build;
    }

    boolean isRead() {
        return events.isRead();
    }

    /** Begins anew, for those who are about to read. */
    void begin(long nowMillis, Map<String, Object> now) {
        state = now;
        atMillis = nowMillis;
    }

    /** Tells readers what is new, if anything is. */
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
            events.offer("change", Values.json(new Values.Change(nowMillis, set, deleted)));
        }
    }

    /** What readers look at closely. */
    Set<String> looks() {
        return events.wishes();
    }

    /**
     * @param looks at what somebody looks closely
     */
    Response answer(Set<String> looks) {
        return events.answer(
                "state", () -> Values.json(new Values.State(build, atMillis, state)), looks);
    }
}
