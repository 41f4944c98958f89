package weave.tools.cni;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import weave.tools.support.http.Request;

/**
 * The state of an ADD whose addresses come from another IPAM plugin, the delegate. Our plugin runs
 * the delegate on the host, between two requests:
 *
 * <pre>
 *   POST …&amp;delegate=NAME                  configuration           202: the interface exists
 *   POST …&amp;delegate=NAME&amp;result-length=N  configuration, result   200: it is configured
 * </pre>
 *
 * A daemon that cannot delegate refuses the first request, so nothing is allocated.
 *
 * @param plugin the delegate that our plugin has found; empty if it does not delegate
 * @param result the delegate's stdout; empty in the first request
 */
record Delegation(String plugin, Optional<byte[]> result) {
    static final String OWN_IPAM = "weave-ipam";

    /** Keep this the same as in delegate.c. */
    private static final Pattern PLUGIN_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.+-]{0,99}");

    private static final String RESULT_LENGTH = "result-length";

    static Delegation of(Request request) {
        String plugin = String.join("", request.exact("delegate"));
        if (request.exact(RESULT_LENGTH).isEmpty()) {
            return new Delegation(plugin, Optional.empty());
        }
        byte[] body = request.body();
        int start = body.length - request.number(RESULT_LENGTH, 0, body.length);
        return new Delegation(plugin, Optional.of(Arrays.copyOfRange(body, start, body.length)));
    }

    /** The request with only the configuration as its body. */
    Request withoutResult(Request request) {
        byte[] body = request.body();
        return result.map(
                        bytes -> request.withBody(Arrays.copyOf(body, body.length - bytes.length)))
                .orElse(request);
    }

    /** Whether a configuration names an IPAM plugin other than ours. */
    static boolean isConfigured(JsonNode configuration) {
        return !type(configuration).equals(OWN_IPAM);
    }

    /** Whether a name can be looked up in a folder without leaving it. */
    static boolean isPluginName(String name) {
        return PLUGIN_NAME.matcher(name).matches();
    }

    private static String type(JsonNode configuration) {
        return ConfigValues.text(configuration.path("ipam"), "type").orElse(OWN_IPAM);
    }

    /**
     * @throws CniException unless the calling plugin runs the delegate that the configuration names
     */
    void requireRunnable(JsonNode configuration, Attachment attachment) {
        String type = type(configuration);
        ConfigValues.require(attachment.hasPort(), "ipam.type", type, OWN_IPAM + ", or nothing");
        ConfigValues.require(
                isPluginName(type) && !type.equals("weave-net"),
                "ipam.type",
                type,
                "the file name of an IPAM plugin, such as host-local");
        if (!type.equals(plugin)) {
            throw new CniException(
                    CniException.BAD_CONFIGURATION,
                    "ipam.type is \""
                            + type
                            + "\", which the installed plugin weave-net cannot delegate to: run"
                            + " weave setup-cni to update it");
        }
    }
}
