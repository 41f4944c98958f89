package weave.gossip.ipam;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.gossip.gob.GobType;

/**
 * Makes sure that nobody is told anything that a crash could undo. Effects, such as answers and
 * messages, wait until the state on which they depend has been saved. One save is under way at a
 * time; effects that are asked for meanwhile wait for the next one.
 *
 * <pre>
 *   changed() ── commit() ──▶ save ──▶ durable() is new ──▶ effects, in order
 *                   ▲──────────────── more has changed ◀──────────┘
 * </pre>
 */
final class Journal {
    private final IpamStore store;
    private final Supplier<SavedIpam> current;
    private final GobType<Ring> ringType = IpamCodec.incrementalRing();
    private final List<Effect> asked = new ArrayList<>();
    private final Deque<Effect> waiting = new ArrayDeque<>();
    private SavedIpam durable;
    private String trouble;
    private long version;
    private long durableVersion;
    private boolean saving;
    private boolean running;

    private Consumer<String> onFailure = _ -> {};

    /**
     * @param otherwise takes the place of the work if a save fails; {@code null} if the work waits
     */
    private record Effect(long version, Runnable work, Consumer<String> otherwise) {}

    /**
     * @param durable the state on the disk
     * @param current tells the state to be saved
     */
    Journal(IpamStore store, SavedIpam durable, Supplier<SavedIpam> current) {
        this.store = store;
        this.durable = durable;
        this.current = current;
    }

    /** Notes that something to be saved has changed. */
    void changed() {
        version++;
    }

    /** Does something once the state of the next {@link #commit} is saved. */
    void then(Runnable effect) {
        asked.add(new Effect(0, effect, null));
    }

    /** The same, but if that save fails, {@code otherwise} is called with the reason instead. */
    void then(Runnable effect, Consumer<String> otherwise) {
        asked.add(new Effect(0, effect, otherwise));
    }

    /** Does something when the next save ends, also if it fails. */
    void thenAnyway(Runnable effect) {
        then(effect, _ -> effect.run());
    }

    /** Sets the listener for failed saves. */
    void onFailure(Consumer<String> listener) {
        onFailure = listener;
    }

    /**
     * Ends an event: saves its changes, if no save is under way, and does what does not need to
     * wait.
     */
    void commit() {
        for (Effect effect : asked) {
            waiting.add(new Effect(version, effect.work(), effect.otherwise()));
        }
        asked.clear();
        if (version > durableVersion && !saving) {
            save();
        }
        run();
    }

    /** The state that is on the disk for sure. */
    SavedIpam durable() {
        return durable;
    }

    /** A number that grows with every change. */
    long version() {
        return version;
    }

    /** The version of what is on the disk. */
    long durableVersion() {
        return durableVersion;
    }

    /** Why the last save failed; empty if it did not. */
    Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    private void save() {
        SavedIpam state = current.get();
        long savedVersion = version;
        saving = true;
        store.save(state.encode(ringType), reason -> saved(state, savedVersion, reason));
    }

    private void saved(SavedIpam state, long savedVersion, String reason) {
        saving = false;
        trouble = reason;
        if (reason == null) {
            durable = state;
            durableVersion = savedVersion;
            if (version > durableVersion) {
                save();
            }
            run();
        } else {
            List<Effect> failed = waiting.stream().filter(e -> e.otherwise() != null).toList();
            waiting.removeIf(effect -> effect.otherwise() != null);
            failed.forEach(effect -> effect.otherwise().accept(reason));
            onFailure.accept(reason);
        }
    }

    /** Does what may be done by now. Such an effect may ask for further ones. */
    private void run() {
        if (running) {
            return;
        }
        running = true;
        try {
            while (!waiting.isEmpty() && waiting.peek().version() <= durableVersion) {
                waiting.poll().work().run();
            }
        } finally {
            running = false;
        }
    }
}
