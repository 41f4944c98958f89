package weave.tools.cni;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;

/**
 * A call of a runtime, as the plugin passes it on: the environment as parameters, the configuration
 * as body.
 *
 * @param attachment {@code null} where none is meant
 * @param namespace the path as the runtime gave it; may be empty
 * @param arguments what else the runtime tells, such as {@code K8S_POD_NAME}
 * @param configuration an object; empty if there was none
 */
record CniCall(
        Command command,
        Attachment attachment,
        String namespace,
        Map<String, String> arguments,
        SpecVersion version,
        JsonNode configuration) {

    /** What can be asked for, beside VERSION, which the plugin answers by itself. */
    enum Command {
        ADD(true),
        DEL(true),
        CHECK(true),
        GC(false),
        STATUS(false);

        private final boolean isOfOne;

        Command(boolean isOfOne) {
            this.isOfOne = isOfOne;
        }
    }

    /**
     * Reads one.
     *
     * @throws CniException if it is none
     */
    static CniCall of(Request request) {
        Command command = command(first(request, "CNI_COMMAND"));
        Attachment attachment =
                command.isOfOne
                        ? Attachment.of(
                                first(request, "CNI_CONTAINERID"),
                                first(request, "CNI_IFNAME"),
                                isOurs(request.path()))
                        : null;
        JsonNode configuration = configuration(request, command);
        String version = configuration.path("cniVersion").asText("");
        return new CniCall(
                command,
                attachment,
                first(request, "CNI_NETNS"),
                arguments(first(request, "CNI_ARGS")),
                // A container ends by whatever configuration it came.
                command == Command.DEL ? SpecVersion.V1_0_0 : SpecVersion.of(version),
                configuration);
    }

    /** Whether the interface is to be ours, too, by the plugin that is called. */
    private static boolean isOurs(String path) {
        return switch (path) {
            case "/weave-net" -> true;
            case "/weave-ipam" -> false;
            default ->
                    throw new CniException(
                            CniException.BAD_ENVIRONMENT,
                            path + ": want /weave-net or /weave-ipam");
        };
    }

    private static Command command(String text) {
        return Arrays.stream(Command.values())
                .filter(one -> one.name().equals(text))
                .findFirst()
                .orElseThrow(() ->
                        new CniException(
                                CniException.BAD_ENVIRONMENT,
                                "CNI_COMMAND is \""
                                        + text
                                        + "\": want ADD, DEL, CHECK, GC, STATUS or VERSION"));
    }

    private static JsonNode configuration(Request request, Command command) {
        try {
            JsonNode configuration = request.json();
            if (configuration.isObject() || command == Command.DEL) {
                return configuration;
            }
            throw new CniException(
                    CniException.UNREADABLE, "the configuration on stdin is no JSON object");
        } catch (RefusalException malformed) {
            if (command == Command.DEL) {
                return MissingNode.getInstance();
            }
            throw new CniException(
                    CniException.UNREADABLE,
                    "the configuration on stdin: " + malformed.getMessage(),
                    malformed);
        }
    }

    private static Map<String, String> arguments(String all) {
        Map<String, String> arguments = new HashMap<>();
        for (String argument : all.split(";")) {
            int equals = argument.indexOf('=');
            if (equals > 0) {
                arguments.put(argument.substring(0, equals), argument.substring(equals + 1));
            }
        }
        return arguments;
    }

    /** Like {@code default/web-1}; Podman gives a name alone, others none, which is empty. */
    String podName() {
        String namespace = arguments.getOrDefault("K8S_POD_NAMESPACE", "");
        String name = arguments.getOrDefault("K8S_POD_NAME", "");
        return namespace.isEmpty() || name.isEmpty() ? name : namespace + "/" + name;
    }

    private static String first(Request request, String name) {
        List<String> values = request.exact(name);
        return values.isEmpty() ? "" : values.getFirst();
    }
}
