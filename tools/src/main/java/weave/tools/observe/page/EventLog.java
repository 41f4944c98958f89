package weave.tools.observe.page;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/** The mesh events of the last hour, published under {@code news/}. Not thread-safe. */
final class EventLog {
    static final String OK = "ok";
    static final String WARN = "warn";
    static final String FAIL = "fail";

    private static final int EVENTS_MAX = 200;

    private final Deque<Item> items = new ArrayDeque<>();
    private long lastNumber;

    private record Item(long number, PageJson.News news) {}

    void add(long atMillis, String level, String text, List<Integer> hosts) {
        items.add(new Item(++lastNumber, new PageJson.News(atMillis, text, level, hosts)));
        if (items.size() > EVENTS_MAX) {
            items.remove();
        }
    }

    /** Drops expired events. */
    void prune(long nowMillis) {
        while (!items.isEmpty()
                && nowMillis - items.peek().news().at() > HostTable.RETENTION_MILLIS) {
            items.remove();
        }
    }

    void addTo(Map<String, Object> state) {
        items.forEach(item -> state.put("news/" + item.number(), item.news()));
    }
}
