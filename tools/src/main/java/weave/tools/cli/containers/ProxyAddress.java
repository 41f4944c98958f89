package weave.tools.cli.containers;

import static weave.tools.cli.command.CommandException.requireSuccess;

import java.io.IOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.Invocation;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.Response;

/** Where Docker's clients find the proxy in front of it. */
final class ProxyAddress {
    private static final Pattern EVERYWHERE =
            Pattern.compile("tcp://(?:0\\.0\\.0\\.0|\\[[0:]+])(:[0-9]+)");
    private static final Pattern TCP =
            Pattern.compile("tcp://([A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+])(:[0-9]+)?/?");

    private ProxyAddress() {}

    /**
     * The first address that the proxy listens at, as {@code DOCKER_HOST} has it.
     *
     * @throws CommandException if there is no proxy
     */
    static String find(Invocation weave) throws IOException {
        BareHttp.Reply reply = weave.client().proxyAddresses();
        if (reply.status() == Response.NOT_FOUND || reply.isSuccess() && reply.body().isBlank()) {
            throw new CommandException(
                    "the daemon's Docker API proxy is not running: "
                            + weave.installation()
                                    .file()
                                    .map(file -> "add --proxy to " + file + " and restart it")
                                    .orElse("launch it with --proxy")
                            + ", or see weave status for the reason");
        }
        String first = requireSuccess(reply).lines().findFirst().orElseThrow();
        return reachable(first, weave.environment());
    }

    /** Who listens at all addresses is found where Docker is, or at {@code PROXY_HOST}. */
    private static String reachable(String address, Map<String, String> environment) {
        Matcher everywhere = EVERYWHERE.matcher(address);
        if (!everywhere.matches()) {
            return address;
        }
        Matcher docker = TCP.matcher(environment.getOrDefault("DOCKER_HOST", ""));
        String host =
                environment.getOrDefault(
                        "PROXY_HOST", docker.matches() ? docker.group(1) : "127.0.0.1");
        return "tcp://" + host + everywhere.group(1);
    }
}
