package weave.tools.flows;

import java.util.List;
import java.util.regex.Pattern;
import weave.core.policy.AddressPrefix;
import weave.gossip.mesh.AddressText;
import weave.tools.flows.model.FlowQuery;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;

/** Parses the parameters of a flow query, from a client or a peer. */
final class FlowRequests {
    private static final int PORT_MAX = 65_535;
    private static final int EXPANDED_MAX = 16;
    private static final int TEXT_LENGTH_MAX = 512;

    /** Text that can only be meant as an address. A name such as {@code db:port-7} is not. */
    private static final Pattern LIKE_ADDRESS =
            Pattern.compile("([0-9]+(\\.[0-9]+){3}|[0-9a-fA-F:.]*::[^/]*|\\[[^/]*)(/.*)?");

    private FlowRequests() {}

    /** Refuses unknown parameters. A peer's are ignored instead, because it may be newer. */
    static FlowQuery parseStrictly(Request request) {
        request.expect(
                "from",
                "to",
                "namespace",
                "port",
                "denied",
                "since",
                "by",
                "expand",
                "details",
                "inventory",
                "follower");
        return parse(request);
    }

    /**
     * Parses a query.
     *
     * @throws RefusalException if a parameter is invalid
     */
    static FlowQuery parse(Request request) {
        String by = text(request, "by");
        require(
                List.of("", "container", "workload").contains(by),
                "by: want container or workload");
        List<String> expanded = request.exact("expand");
        require(
                expanded.size() <= EXPANDED_MAX,
                "expand: want at most " + EXPANDED_MAX + " workloads");
        return new FlowQuery(
                end(request, "from"),
                end(request, "to"),
                text(request, "namespace"),
                number(request, "port", PORT_MAX, 0),
                request.flag("denied"),
                number(request, "since", FlowQuery.SINCE_SECONDS_MAX, FlowQuery.SINCE_SECONDS_MAX),
                by.equals("workload"),
                expanded,
                request.flag("details"),
                request.flag("inventory"),
                text(request, "follower"));
    }

    private static String end(Request request, String name) {
        String text = AddressText.withoutBrackets(text(request, name));
        require(
                !LIKE_ADDRESS.matcher(text).matches() || AddressPrefix.parse(text).isPresent(),
                name + ": \"" + text + "\" is not a valid address or CIDR");
        return text;
    }

    private static int number(Request request, String name, int max, int absent) {
        return request.all(name).isEmpty() ? absent : request.number(name, 1, max);
    }

    private static String text(Request request, String name) {
        String text = request.all(name).isEmpty() ? "" : request.one(name, "a value");
        require(
                text.length() <= TEXT_LENGTH_MAX,
                name + ": want at most " + TEXT_LENGTH_MAX + " characters");
        return text;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new RefusalException(Response.BAD_REQUEST, message);
        }
    }
}
