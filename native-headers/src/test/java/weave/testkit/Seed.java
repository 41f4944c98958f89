package weave.testkit;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The seed of a random test: fixed, unless {@code -Dtest.seed=…} gives another. */
public final class Seed {
    private static final long DEFAULT = 1;

    private static final Map<Class<?>, Integer> CALLS = new ConcurrentHashMap<>();

    private Seed() {}

    public static long next(Class<?> test) {
        long seed = Long.getLong("test.seed", DEFAULT);
        System.out.println(test.getSimpleName() + ": -Dtest.seed=" + seed);
        return seed;
    }

    /** For repeated tests: another seed with each call, in the same sequence in every run. */
    public static long successive(Class<?> test) {
        return next(test) + CALLS.merge(test, 1, Integer::sum);
    }

    /** So many rounds, or the part of them that {@code -Dtest.rounds=…} says, in percent. */
    public static int rounds(int all) {
        return Math.max(1, (int) (all * Long.getLong("test.rounds", 100) / 100));
    }
}
