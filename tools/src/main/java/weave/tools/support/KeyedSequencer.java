package weave.tools.support;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Runs tasks with the same key one after another, in the order in which they were submitted. Tasks
 * with different keys do not wait for each other. Thread-safe.
 */
public final class KeyedSequencer {
    /** The completion of the last task of each key that has one in progress. */
    private final Map<String, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

    /** Runs a task on the calling thread, which first waits for the key's earlier tasks. */
    public void run(String key, Runnable task) {
        var _ = submit(key, task, Runnable::run);
    }

    /** Whether a task with this key is running or waiting. */
    public boolean isBusy(String key) {
        return last.containsKey(key);
    }

    /**
     * Queues a task at once, and runs it on an executor whose threads may block.
     *
     * @return completes normally when the task has ended; an exception goes to the executor
     */
    public CompletableFuture<Void> submit(String key, Runnable task, Executor executor) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> earlier = last.put(key, done);
        executor.execute(() -> {
            try {
                if (earlier != null) {
                    earlier.join();
                }
                task.run();
            } finally {
                last.remove(key, done);
                done.complete(null);
            }
        });
        return done;
    }
}
