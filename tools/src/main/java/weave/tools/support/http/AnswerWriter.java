package weave.tools.support.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Sends one client its answers, of whatever kind. On the loop only. */
final class AnswerWriter {
    private static final Logger LOG = System.getLogger("weave.http");

    private final Channel client;
    private final ClientDeadline deadline;
    private final Clients clients;

    /** Who makes the present answer, if it is a long one; else {@code null}, or ended. */
    private Thread author;

    /** {@code null} unless the client listens to events. */
    private EventReader reader;

    /**
     * What has to be known of a request to answer it.
     *
     * @param line method and path
     * @param isHead whether only the head is wanted
     * @param isOld whether it is HTTP/1.0, which knows no chunks
     * @param keepsAlive whether the connection is to stay
     */
    record Asked(String line, boolean isHead, boolean isOld, boolean keepsAlive) {
        private Asked once() {
            return new Asked(line, isHead, isOld, false);
        }
    }

    AnswerWriter(Channel client, ClientDeadline deadline, Clients clients) {
        this.client = client;
        this.deadline = deadline;
        this.clients = clients;
    }

    void write(Response response, Asked asked) {
        if (!client.isActive()) {
            return;
        }
        switch (response.content()) {
            case Response.Content.Whole whole -> writeWhole(response, whole.bytes(), asked);
            case Response.Content.Written written -> begin(response, written, asked);
            case Response.Content.Events events -> begin(response, events, asked);
        }
    }

    /** The client takes more again. Told in the middle of a write, so that none may follow here. */
    void proceed() {
        if (reader != null) {
            reader.wake();
        }
    }

    /** The client is gone. */
    void end() {
        if (author != null) {
            author.interrupt();
        }
    }

    private void writeWhole(Response response, byte[] body, Asked asked) {
        DefaultFullHttpResponse http =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(response.status()),
                        asked.isHead() ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body));
        if (response.status() != Response.NOT_MODIFIED) {
            HttpUtil.setContentLength(http, body.length);
        }
        writeLast(withHeaders(http, response, asked), asked);
    }

    private void begin(Response response, Response.Content.Written written, Asked asked) {
        HttpResponse http = head(response);
        boolean isMeasured = written.length() >= 0;
        if (isMeasured) {
            HttpUtil.setContentLength(http, written.length());
        } else if (!asked.isOld()) {
            HttpUtil.setTransferEncodingChunked(http, true);
        }
        // Where neither is possible, the end of the connection is that of the answer.
        Asked ending = isMeasured || !asked.isOld() ? asked : asked.once();
        client.write(withHeaders(http, response, ending));
        if (asked.isHead()) {
            writeLast(LastHttpContent.EMPTY_LAST_CONTENT, ending);
            return;
        }
        client.flush();
        author = Thread.ofVirtual().name("weave-http-author").start(() -> make(written, ending));
    }

    private void begin(Response response, Response.Content.Events events, Asked asked) {
        if (asked.isHead()) {
            client.write(withHeaders(head(response), response, asked.once()));
            writeLast(LastHttpContent.EMPTY_LAST_CONTENT, asked.once());
        } else if (!events.stream().isFull()) {
            clients.makeReader(client);
            client.write(withHeaders(head(response), response, asked.once()));
            reader = new EventReader(client, events);
            reader.start();
        } else {
            Response refusal =
                    Response.refusal(
                            Response.SERVICE_UNAVAILABLE,
                            EventStream.READERS_MAX + " listen already: try again later");
            write(refusal, asked);
        }
    }

    /** On the author's thread. */
    private void make(Response.Content.Written written, Asked asked) {
        long length = written.length() < 0 ? Long.MAX_VALUE : written.length();
        LongAnswer answer = new LongAnswer(client, deadline, length);
        boolean isWhole = false;
        try {
            OutputStream out = new BufferedOutputStream(answer, LongAnswer.PIECE_LENGTH);
            written.writer().writeTo(out);
            out.flush();
            if (written.length() > answer.written()) {
                throw new IOException("no more than " + answer.written() + " bytes of " + length);
            }
            isWhole = true;
        } catch (Exception | Error e) {
            if (!client.isActive()) {
                return;
            }
            LOG.log(Level.ERROR, asked.line() + " failed half-way", e);
        }
        Runnable ending =
                isWhole
                        ? () -> writeLast(LastHttpContent.EMPTY_LAST_CONTENT, asked)
                        : this::breakOff;
        client.eventLoop().execute(ending);
    }

    private static HttpResponse head(Response response) {
        return new DefaultHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
    }

    private static HttpResponse withHeaders(HttpResponse http, Response response, Asked asked) {
        response.headers().forEach(http.headers()::set);
        HttpUtil.setKeepAlive(http, asked.keepsAlive());
        if (asked.isOld() && asked.keepsAlive()) {
            http.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
        }
        return http;
    }

    /** Nothing more is read from a client before it has taken its answer. */
    private void writeLast(Object last, Asked asked) {
        deadline.restart();
        ChannelFuture written = client.writeAndFlush(last);
        if (asked.keepsAlive()) {
            written.addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                    .addListener(_ -> {
                        deadline.restart();
                        client.config().setAutoRead(true);
                    });
        } else {
            written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** By a reset, where there is such a thing: an end would look like the answer's. */
    private void breakOff() {
        client.config().setOption(ChannelOption.SO_LINGER, 0);
        client.close();
    }
}
