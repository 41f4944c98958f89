package weave.tools.support.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;

/** Has each request put together by one who knows how long its route lets it be. */
final class BodyLimits extends ChannelInboundHandlerAdapter {
    private final Routes routes;
    private WholeRequests next = new WholeRequests(Body.FORM.lengthMax());

    BodyLimits(Routes routes) {
        this.routes = routes;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.pipeline().addAfter(context.name(), null, next);
    }

    /** At a request's head, the one before it is complete, or given up. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest head) {
            int lengthMax = routes.body(head.method().name(), head.uri()).lengthMax();
            if (lengthMax != next.maxContentLength()) {
                WholeRequests previous = next;
                next = new WholeRequests(lengthMax);
                context.pipeline().replace(previous, null, next);
            }
        }
        context.fireChannelRead(message);
    }
}
