package weave.tools.docker.proxy;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Classifies a Docker API request for interception.
 *
 * @param container the name or ID that the client gave; empty if the call has none, or Docker will
 *     generate a name
 */
record ApiCall(Kind kind, String container) {
    private static final Pattern CONTAINERS =
            Pattern.compile("(?:/v[0-9.]+)?/containers/([^/]+)(?:/([a-z]+))?");

    private static final Pattern COMMIT = Pattern.compile("(?:/v[0-9.]+)?/commit");

    enum Kind {
        /** Forwarded unchanged. */
        OTHER,
        CREATE,
        START,
        INSPECT,
        EXEC,
        COMMIT
    }

    /**
     * @param target a path with an optional query, or an absolute URL
     */
    static ApiCall of(String method, String target) {
        String path = target.replaceFirst("^http://[^/?]*", "").replaceFirst("\\?.*", "");
        if (method.equals("POST") && COMMIT.matcher(path).matches()) {
            return new ApiCall(Kind.COMMIT, parameter(target, "container"));
        }
        Matcher matcher = CONTAINERS.matcher(path);
        if (!matcher.matches()) {
            return new ApiCall(Kind.OTHER, "");
        }
        String container = matcher.group(1);
        String verb = matcher.group(2);
        if (verb == null) {
            boolean isCreate = method.equals("POST") && container.equals("create");
            return isCreate
                    ? new ApiCall(Kind.CREATE, parameter(target, "name"))
                    : new ApiCall(Kind.OTHER, "");
        }
        Kind kind =
                switch (method + " " + verb) {
                    case "POST start", "POST restart" -> Kind.START;
                    case "GET json" -> Kind.INSPECT;
                    case "POST exec" -> Kind.EXEC;
                    default -> Kind.OTHER;
                };
        return new ApiCall(kind, decoded(container));
    }

    private static String parameter(String target, String name) {
        String query = target.replaceFirst("^[^?]*\\??", "");
        for (String pair : query.split("&")) {
            if (pair.startsWith(name + "=")) {
                return decoded(pair.substring(name.length() + 1));
            }
        }
        return "";
    }

    private static String decoded(String part) {
        try {
            return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            // Docker reports the malformed escape.
            return part;
        }
    }
}
