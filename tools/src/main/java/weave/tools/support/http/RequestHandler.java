package weave.tools.support.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import weave.tools.support.http.AnswerWriter.Asked;

/** One client: has its requests answered, one after the other. */
final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = System.getLogger("weave.http");

    private final Routes routes;
    private final Consumer<HttpHeaders> admission;
    private final ClientDeadline deadline;
    private final AnswerWriter answers;

    /** What the routes are working at; cancelled when the client is gone. Null before the first. */
    private CompletableFuture<Response> working;

    /**
     * @param admission throws {@link RefusalException} for a request that must not be answered
     */
    RequestHandler(
            Routes routes,
            Consumer<HttpHeaders> admission,
            ClientDeadline deadline,
            AnswerWriter answers) {
        this.routes = routes;
        this.admission = admission;
        this.deadline = deadline;
        this.answers = answers;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        deadline.restart();
        context.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        deadline.stop();
        if (working != null) {
            working.cancel(false);
        }
        context.fireChannelInactive();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            answers.proceed();
        }
        context.fireChannelWritabilityChanged();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest http) {
        deadline.stop();
        context.channel().config().setAutoRead(false);
        Asked asked =
                new Asked(
                        http.method() + " " + Request.path(http.uri()),
                        http.method().equals(HttpMethod.HEAD),
                        http.protocolVersion().equals(HttpVersion.HTTP_1_0),
                        HttpUtil.isKeepAlive(http) && http.decoderResult().isSuccess());
        answer(http, asked, isRoot(context.channel()))
                .thenAccept(response ->
                        context.executor().execute(() -> write(context, response, asked)));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.log(Level.DEBUG, "HTTP client dropped: {0}", String.valueOf(cause.getMessage()));
        context.close();
    }

    private CompletionStage<Response> answer(FullHttpRequest http, Asked asked, boolean isRoot) {
        Request request;
        try {
            request = read(http);
        } catch (RefusalException e) {
            return CompletableFuture.completedStage(e.response());
        }
        working = routes.answer(isRoot ? request.fromRoot() : request).toCompletableFuture();
        return working.thenApply(Objects::requireNonNull)
                .exceptionally(failure -> failed(asked, failure));
    }

    private static boolean isRoot(Channel client) {
        try {
            return client instanceof EpollDomainSocketChannel unix
                    && unix.peerCredentials().uid() == 0;
        } catch (IOException _) {
            return false;
        }
    }

    private Request read(FullHttpRequest http) {
        if (!http.decoderResult().isSuccess()) {
            throw new RefusalException(
                    Response.BAD_REQUEST,
                    "malformed request: not HTTP/1.1, or its head is too long");
        }
        if (http.protocolVersion().majorVersion() != 1) {
            throw new RefusalException(
                    Response.HTTP_VERSION_NOT_SUPPORTED,
                    http.protocolVersion() + " is not spoken here: want HTTP/1.1");
        }
        admission.accept(http.headers());
        Body wanted = routes.body(http.method().name(), http.uri());
        if (http.content().isReadable()) {
            wanted.require(http.headers().get(HttpHeaderNames.CONTENT_TYPE, ""));
        }
        byte[] body = ByteBufUtil.getBytes(http.content());
        return Request.of(
                http.method().name(),
                http.uri(),
                wanted.isForm() ? new String(body, StandardCharsets.UTF_8) : "",
                http.headers(),
                wanted.isForm() ? new byte[0] : body);
    }

    private static Response failed(Asked asked, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof CancellationException) {
            return Response.refusal(Response.SERVICE_UNAVAILABLE, "nobody waits for it any more");
        }
        if (cause instanceof RefusalException refusal) {
            return refusal.response();
        }
        LOG.log(Level.ERROR, asked.line() + " failed", cause);
        return Response.refusal(Response.INTERNAL_SERVER_ERROR, "internal error; see the log");
    }

    /** An answer that cannot be sent, for instance for a header with two lines, is a bug. */
    private void write(ChannelHandlerContext context, Response response, Asked asked) {
        try {
            answers.write(response, asked);
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, asked.line() + " cannot be answered", e);
            context.close();
        }
    }
}
