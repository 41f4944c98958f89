package weave.gossip.dns.server;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Finds answers, here or upstream, for all clients. Used on the server's thread only. */
final class Queries {
    /** Says that the answer comes later. */
    static final int LATER = -1;

    /** Says that there will be no answer. */
    static final int NEVER = 0;

    /** The most queries that wait for their client to be identified; further ones do not wait. */
    private static final int DELAYED_MAX = 256;

    private static final int DELAYED_PER_CLIENT_MAX = 32;
    private static final long DELAY_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_MILLIS = 10;

    private final Function<InetAddress, ClientView> views;
    private final Answerer answerer;
    private final Upstream upstream;
    private final DnsCounters counters;
    private final ScheduledExecutorService loop;
    private final Shares delayed = new Shares(DELAYED_MAX, DELAYED_PER_CLIENT_MAX);
    private Answerer.Verdict verdict = Answerer.Verdict.IGNORED;

    /**
     * @param views by the client's address
     * @param loop the server's thread
     */
    Queries(
            Function<InetAddress, ClientView> views,
            Answerer answerer,
            Upstream upstream,
            DnsCounters counters,
            ScheduledExecutorService loop) {
        this.views = views;
        this.answerer = answerer;
        this.upstream = upstream;
        this.counters = counters;
        this.loop = loop;
    }

    /** For another listener on the same thread. */
    Queries withViews(Function<InetAddress, ClientView> other) {
        return new Queries(other, answerer, upstream, counters, loop);
    }

    /** Whether a client's questions are answered, and not refused. */
    boolean admits(InetAddress client) {
        return views.apply(client).access() != ClientView.Access.NONE;
    }

    /**
     * Answers a query from what is known here.
     *
     * @return the length of the answer in {@link #message}, {@link #NEVER}, or {@link #LATER}: then
     *     {@link #answerLater} has to be called
     */
    int answer(byte[] query, int length, boolean datagram, InetAddress client) {
        return answer(query, length, datagram, views.apply(client));
    }

    private int answer(byte[] query, int length, boolean datagram, ClientView view) {
        verdict = answerer.answer(query, length, datagram, view);
        switch (verdict) {
            case ANSWERED -> {
                counters.countLocal();
                return answerer.messageLength();
            }
            case REFUSED -> {
                counters.countRefused();
                return answerer.messageLength();
            }
            case IGNORED -> {
                counters.countIgnored();
                return NEVER;
            }
            case DELAY, FORWARD, FORWARD_TARGET -> {
                return LATER;
            }
        }
        throw new AssertionError(verdict);
    }

    /** The answer found last, from the array's beginning. It is valid until the next query. */
    byte[] message() {
        return answerer.message();
    }

    /**
     * Completes the query for which {@link #answer} has just returned {@link #LATER}.
     *
     * @param reply called once, later or at once
     */
    void answerLater(
            byte[] query,
            int length,
            boolean datagram,
            InetAddress client,
            Consumer<byte[]> reply) {
        byte[] copy = Arrays.copyOf(query, length);
        if (verdict != Answerer.Verdict.DELAY) {
            forward(copy, datagram, client, reply);
        } else if (delayed.take(client)) {
            retry(
                    copy,
                    datagram,
                    client,
                    System.nanoTime() + DELAY_MAX_NANOS,
                    answer -> {
                        delayed.giveBack(client);
                        reply.accept(answer);
                    });
        } else {
            retry(copy, datagram, client, System.nanoTime(), reply);
        }
    }

    private void retry(
            byte[] query,
            boolean datagram,
            InetAddress client,
            long deadlineNanos,
            Consumer<byte[]> reply) {
        ClientView view = views.apply(client);
        if (view.isPending() && System.nanoTime() - deadlineNanos < 0) {
            loop.schedule(
                    () -> retry(query, datagram, client, deadlineNanos, reply),
                    RETRY_MILLIS,
                    TimeUnit.MILLISECONDS);
            return;
        }
        ClientView settled =
                new ClientView(view.access(), view.ownNetworks(), view.isDualStack(), false);
        int length = answer(query, query.length, datagram, settled);
        if (length == LATER) {
            forward(query, datagram, client, reply);
        } else {
            reply.accept(Arrays.copyOf(message(), length));
        }
    }

    private void forward(
            byte[] query, boolean datagram, InetAddress client, Consumer<byte[]> reply) {
        Asker asker = answerer.asker(query, datagram);
        if (verdict == Answerer.Verdict.FORWARD_TARGET) {
            byte[] known = Arrays.copyOf(answerer.message(), answerer.messageLength());
            byte[] other = AliasAnswer.query(answerer.target(), answerer.questionType());
            AliasAnswer alias = new AliasAnswer(known, answerer.recordsMax(datagram));
            upstream.ask(
                    other,
                    other.length,
                    datagram,
                    client,
                    found -> {
                        counters.countUpstream(found != null);
                        reply.accept(
                                Optional.ofNullable(found)
                                        .flatMap(alias::complete)
                                        .map(asker::withOpt)
                                        .orElseGet(asker::failure));
                    });
        } else {
            upstream.ask(
                    asker.query().clone(),
                    asker.questionEnd(),
                    datagram,
                    client,
                    found -> {
                        counters.countUpstream(found != null);
                        reply.accept(found == null ? asker.failure() : asker.passedOn(found));
                    });
        }
    }
}
