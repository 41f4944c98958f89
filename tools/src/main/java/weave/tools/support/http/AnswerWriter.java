package weave.tools.support.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;

/** Sends one client its answers, of whatever kind. On the loop only. */
final class AnswerWriter {
    private final Channel client;
    private final ClientDeadline deadline;
    private final Clients clients;

    /** {@code null} unless the client listens to events. */
    private EventReader reader;

    /**
     * What has to be known of a request to answer it.
     *
     * @param line method and path
     * @param isHead whether only the head is wanted
     * @param isOld whether it is HTTP/1.0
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
            case Response.Content.Events events -> begin(response, events, asked);
        }
    }

    /** The client takes more again. Told in the middle of a write, so that none may follow here. */
    void proceed() {
        if (reader != null) {
            reader.wake();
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
}
