package weave.tools.tune;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import weave.tools.support.task.Threads;

/** Runs probes side by side, so that many take no longer than the slowest. */
final class Concurrently {
    private Concurrently() {}

    /** Returns the results in order. Each probe has a platform thread, because it blocks in C. */
    static <T, R> List<R> map(List<T> items, Function<T, R> probe) {
        List<CompletableFuture<R>> results =
                items.stream()
                        .map(item ->
                                CompletableFuture.supplyAsync(
                                        () -> probe.apply(item),
                                        job -> Threads.startOnPlatform("weave-probe", job)))
                        .toList();
        return results.stream().map(CompletableFuture::join).toList();
    }

    /** The items that pass a probe. */
    static <T> List<T> filter(List<T> items, Predicate<T> probe) {
        return map(items, item -> Optional.of(item).filter(probe)).stream()
                .flatMap(Optional::stream)
                .toList();
    }
}
