package weave.gossip.containers;

import java.util.Comparator;

/**
 * One thing that is told of a container. Whoever does not know a kind passes it on all the same, so
 * that later versions can tell more.
 *
 * @param key of a label, or the MAC of a binding; other kinds have none
 */
record Fact(int kind, String key, String value) implements Comparable<Fact> {
    static final int NAMESPACE = 1;
    static final int NAME = 2;
    static final int LABEL = 3;
    static final int ADDRESS = 4;
    static final int BINDING = 5;

    private static final Comparator<Fact> ORDER =
            Comparator.comparingInt(Fact::kind).thenComparing(Fact::key).thenComparing(Fact::value);

    int letters() {
        return key.length() + value.length();
    }

    @Override
    public int compareTo(Fact other) {
        return ORDER.compare(this, other);
    }
}
