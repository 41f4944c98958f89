package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import weave.linux.LinuxException;
import weave.tools.support.http.Access;
import weave.tools.support.http.Body;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.http.HttpServer;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.support.task.Threads;
import weave.tools.workload.addressing.AttachException;

/**
 * Serves Docker's plugin protocol: POST requests with JSON, on a unix socket that only root can
 * open. Each request runs on its own thread, because it may block.
 */
final class DriverSocket {
    private static final Logger LOG = System.getLogger("weaved.plugin");

    /** A network with the options and addresses of thousands of hosts stays far below. */
    private static final int REQUEST_MAX = 1 << 20;

    private static final ObjectMapper JSON = new ObjectMapper();

    private DriverSocket() {}

    /**
     * Starts to listen.
     *
     * @param networkCalls the handlers of the network driver, by path
     * @param ipam empty if Docker allocates the addresses
     * @throws IOException if the socket cannot be bound; the message is one line
     */
    static HttpServer listen(
            EventLoopGroup loop,
            Path path,
            Map<String, UnaryOperator<JsonNode>> networkCalls,
            Optional<IpamDriver> ipam)
            throws IOException {
        Routes routes = new Routes();
        Map<String, UnaryOperator<JsonNode>> calls = new TreeMap<>(networkCalls);
        ObjectNode drivers = JsonNodeFactory.instance.objectNode();
        drivers.putArray("Implements").add("NetworkDriver");
        if (ipam.isPresent()) {
            calls.putAll(ipam.get().calls());
            drivers.withArray("Implements").add("IpamDriver");
        }
        calls.put("/Plugin.Activate", _ -> drivers);
        calls.forEach((call, work) ->
                routes.add("POST", call, Body.bytes(REQUEST_MAX), request -> begin(request, work)));
        return HttpServer.listen(
                loop, new HttpAddress.Unix(path), Access.OWNER.withFolder("rwxr-xr-x"), routes);
    }

    private static CompletableFuture<Response> begin(
            Request request, UnaryOperator<JsonNode> work) {
        CompletableFuture<Response> response = new CompletableFuture<>();
        Threads.start("weaved-plugin", () -> response.complete(respond(request, work)));
        return response;
    }

    private static Response respond(Request request, UnaryOperator<JsonNode> work) {
        JsonNode body;
        try {
            body = JSON.readTree(request.body());
        } catch (IOException malformed) {
            String reason = malformed.getMessage().lines().findFirst().orElse("");
            return Response.refusal(
                    Response.BAD_REQUEST, "Unable to decode JSON payload: " + reason);
        }
        try {
            return Response.text(Response.OK, work.apply(body) + "\n");
        } catch (PluginException | AttachException | LinuxException refused) {
            LOG.log(Level.INFO, "refused " + request.path() + ": " + refused.getMessage());
            return refusal(refused.getMessage());
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, request.path() + " failed", bug);
            return refusal("weaved: " + bug);
        }
    }

    private static Response refusal(String reason) {
        return Response.text(
                Response.INTERNAL_SERVER_ERROR,
                JsonNodeFactory.instance.objectNode().put("Err", reason) + "\n");
    }
}
