package weave.tools.observe.page;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/** What has changed within the last hour. For one thread at a time. */
final class NewsLog {
    static final String OK = "ok";
    static final String WARN = "warn";
    static final String FAIL = "fail";

    private static final int NEWS_MAX = 200;

    private final Deque<Item> items = new ArrayDeque<>();
    private long lastNumber;

    private record Item(long number, Values.News news) {}

    void add(long atMillis, String level, String text, List<Integer> hosts) {
        items.add(new Item(++lastNumber, new Values.News(atMillis, text, level, hosts)));
        if (items.size() > NEWS_MAX) {
            items.remove();
        }
    }

    /** Forgets what is old. */
    void prune(long nowMillis) {
        while (!items.isEmpty() && nowMillis - items.peek().news().at() > HostBook.MEMORY_MILLIS) {
            items.remove();
        }
    }

    void addTo(Map<String, Object> state) {
        items.forEach(item -> state.put("news/" + item.number(), item.news()));
    }
}
