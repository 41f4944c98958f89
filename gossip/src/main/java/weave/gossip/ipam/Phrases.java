package weave.gossip.ipam;

import java.util.List;
import java.util.stream.Collectors;

/** Parts of messages. */
final class Phrases {
    private static final int LISTED_MAX = 3;

    private Phrases() {}

    /** The first few items, and the number of the others. */
    static String list(List<?> items) {
        String first =
                items.stream()
                        .limit(LISTED_MAX)
                        .map(Object::toString)
                        .collect(Collectors.joining(", "));
        return items.size() > LISTED_MAX
                ? first + " and " + (items.size() - LISTED_MAX) + " more"
                : first;
    }
}
