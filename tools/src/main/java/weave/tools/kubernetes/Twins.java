package weave.tools.kubernetes;

/**
 * Finds an equal value that somebody has already, so that it is in memory once: the pods of a
 * deployment have the same labels. Remembers the latest ones only, in a table that does not grow;
 * what it has forgotten is kept twice.
 */
final class Twins {
    private static final int SIZE = 1 << 14;

    private final Object[] seen = new Object[SIZE];

    /** The same value, or an equal one from before. */
    @SuppressWarnings("unchecked")
    synchronized <T> T first(T value) {
        int hash = value.hashCode();
        int place = (hash ^ hash >>> 16) & SIZE - 1;
        Object before = seen[place];
        if (before != null && before.getClass() == value.getClass() && before.equals(value)) {
            return (T) before;
        }
        seen[place] = value;
        return value;
    }
}
