package weave.tools.policy.file;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Bounds the heap that one file's policies take, and shares equal parts between them. The length of
 * a file is no such bound: two bytes can stand for a compiled pattern. Sizes are estimates.
 */
final class MemoryBudget {
    /** The daemon has 512 MB, and holds the old and the new policies during a reload. */
    static final long BYTES_MAX = 200 << 20;

    static final int OBJECT_BYTES = 24;
    static final int REFERENCE_BYTES = 4;
    private static final int STRING_BYTES = 44;
    private static final int SHARED_MAX = 1 << 13;

    private final Map<Object, Object> shared = new HashMap<>();
    private long retained;

    /** The bytes used by the current object's syntax tree. */
    private long temporary;

    /** The budget is used up; reading must stop. */
    static final class Exceeded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Exceeded() {
            super("the policies need more than " + (BYTES_MAX >> 20) + " MB of memory");
        }
    }

    static int bytesOf(String text) {
        int width = 1;
        for (int i = 0; i < text.length(); i++) {
            width = text.charAt(i) > 0xFF ? 2 : width;
        }
        return STRING_BYTES + width * text.length();
    }

    /** Counts memory that stays in use. */
    void retain(long bytes) {
        retained += bytes;
        check();
    }

    /** Counts memory that is in use until {@link #release}. */
    void borrow(long bytes) {
        temporary += bytes;
        check();
    }

    long borrowed() {
        return temporary;
    }

    /** Returns to an earlier value of {@link #borrowed}. */
    void release(long level) {
        temporary = level;
    }

    private void check() {
        if (retained + temporary > BYTES_MAX) {
            throw new Exceeded();
        }
    }

    /**
     * Returns a recent equal value, or else counts this one.
     *
     * @param bytes its own size, without parts that were counted before
     */
    @SuppressWarnings("unchecked") // Equal values of the immutable model are interchangeable.
    <T> T share(T value, long bytes) {
        if (shared.size() == SHARED_MAX) {
            shared.clear();
        }
        Object before = shared.putIfAbsent(value, value);
        if (before != null) {
            return (T) before;
        }
        retain(bytes);
        return value;
    }

    String share(String text) {
        return share(text, bytesOf(text));
    }

    <T> List<T> share(List<T> list) {
        int array = list.size() > 2 ? OBJECT_BYTES + REFERENCE_BYTES * list.size() : 0;
        return list.isEmpty() ? List.of() : share(List.copyOf(list), OBJECT_BYTES + array);
    }
}
