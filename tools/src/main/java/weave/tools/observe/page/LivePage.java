package weave.tools.observe.page;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import weave.core.peer.PeerName;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/**
 * Keeps the state of the page while somebody reads it. Else it only looks now and then what happens
 * to hosts and connections, so that whoever comes later hears of it. The control loop is asked for
 * what it knows; all else is done on threads that nobody waits for.
 */
public final class LivePage implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.page");

    /** Changes are gathered for so long. */
    private static final Duration WHILE_READ = Duration.ofSeconds(1);

    /** Where a look takes long, looks are rarer, but not more than that. */
    private static final Duration WHILE_READ_MAX = Duration.ofSeconds(2);

    /** A look takes one part in so many of the time until the next one. */
    private static final int SHARE = 100;

    private static final Duration WHILE_UNREAD = Duration.ofSeconds(5);
    private static final Duration WHILE_UNREAD_MAX = Duration.ofMinutes(1);

    /** The daemon has better things to do at first, and little is to be seen. */
    private static final Duration START = Duration.ofSeconds(10);

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** Looks at everybody closely. */
    public static final String ALL = "all";

    /** More hosts than anybody looks at, one by one. */
    private static final int LOOKED_AT_MAX = 8;

    private final Source source;

    /** Who knows. */
    public interface Source {
        /**
         * Tells what the daemon knows.
         *
         * @param looks while somebody reads: the names of the hosts that are looked at closely, or
         *     {@link #ALL}. Then it also tells what the hosts have
         */
        CompletionStage<Known> ask(Optional<Set<String>> looks);
    }

    private final PageState state;
    private final StateStream stream;
    private final Executor threads = Executors.newVirtualThreadPerTaskExecutor();

    /** Whoever has it may use state and stream. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final Condition reader = lock.newCondition();

    /** By {@link System#nanoTime}; a reader that has been answered is counted a little later. */
    private long answeredNanos = System.nanoTime() - WHILE_UNREAD.toNanos();

    private long lookedNanos = System.nanoTime() + START.toNanos();
    private long lookTookNanos;

    /** Whether the last look met a bug, which is told once. */
    private boolean isBroken;

    private Thread watch;

    public LivePage(Source source, About about) {
        this.source = source;
        this.state = new PageState(about);
        this.stream = new StateStream(PageFiles.build());
    }

    /** Begins to look. A thread of its own is woken half as often as a virtual one. */
    public void begin() {
        watch = Thread.ofPlatform().daemon().name("weaved-page").start(this::watch);
    }

    /** Adds the page at {@code /}, what browsers load with it, and what they are told. */
    public void addTo(Routes routes) {
        routes.add("GET", "/", LivePage::document).add("GET", "/page/events", this::events);
        PageFiles.addTo(routes);
    }

    private static CompletionStage<Response> document(Request request) {
        return CompletableFuture.completedStage(
                PageFiles.isWanted(request)
                        ? PageFiles.document(request)
                        : Response.refusal(Response.NOT_FOUND, "404 page not found"));
    }

    private CompletionStage<Response> events(Request request) {
        request.expect("look");
        Set<String> looks = Set.copyOf(request.all("look"));
        if (looks.size() > LOOKED_AT_MAX || !looks.stream().allMatch(LivePage::isPlace)) {
            throw new RefusalException(
                    Response.BAD_REQUEST,
                    "look: want the names of at most " + LOOKED_AT_MAX + " hosts, or all");
        }
        return CompletableFuture.supplyAsync(() -> answer(looks), threads);
    }

    private static boolean isPlace(String look) {
        try {
            return look.equals(ALL) || !PeerName.parse(look).equals(PeerName.NONE);
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private Response answer(Set<String> looks) {
        lock.lock();
        try {
            if (!isRead()) {
                Known known = ask(Optional.of(looks));
                stream.begin(known.atMillis(), state.tell(known));
                lookedNanos = System.nanoTime();
            }
            answeredNanos = System.nanoTime();
            reader.signal();
            return stream.answer(looks);
        } catch (InterruptedException | TimeoutException e) {
            throw new RefusalException(
                    Response.SERVICE_UNAVAILABLE, "the daemon is busy: try again later");
        } catch (ExecutionException bug) {
            throw new IllegalStateException(bug.getCause());
        } finally {
            lock.unlock();
        }
    }

    private boolean isRead() {
        return stream.isRead() || System.nanoTime() - answeredNanos < 2 * WHILE_READ.toNanos();
    }

    private void watch() {
        lock.lock();
        try {
            while (true) {
                long left = lookedNanos + pauseNanos() - System.nanoTime();
                if (left > 0) {
                    reader.awaitNanos(left);
                } else {
                    look();
                }
            }
        } catch (InterruptedException _) {
            // Closed.
        } finally {
            lock.unlock();
        }
    }

    private long pauseNanos() {
        return isRead()
                ? Math.clamp(SHARE * lookTookNanos, WHILE_READ.toNanos(), WHILE_READ_MAX.toNanos())
                : Math.clamp(
                        SHARE * lookTookNanos, WHILE_UNREAD.toNanos(), WHILE_UNREAD_MAX.toNanos());
    }

    private void look() throws InterruptedException {
        lookedNanos = System.nanoTime();
        boolean isRead = isRead();
        try {
            Known known = ask(isRead ? Optional.of(stream.looks()) : Optional.empty());
            if (isRead) {
                stream.update(known.atMillis(), state.tell(known));
            } else {
                state.note(known);
            }
            lookTookNanos = System.nanoTime() - lookedNanos;
            isBroken = false;
        } catch (TimeoutException _) {
            LOG.log(Level.DEBUG, "the control loop takes its time");
        } catch (ExecutionException | RuntimeException failure) {
            LOG.log(isBroken ? Level.DEBUG : Level.ERROR, "the page stands still", failure);
            isBroken = true;
        }
    }

    private Known ask(Optional<Set<String>> looks)
            throws InterruptedException, ExecutionException, TimeoutException {
        return source.ask(looks)
                .toCompletableFuture()
                .get(PATIENCE.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        if (watch != null) {
            watch.interrupt();
        }
    }
}
