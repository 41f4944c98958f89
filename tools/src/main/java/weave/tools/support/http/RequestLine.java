package weave.tools.support.http;

/**
 * The first line of an HTTP/1 request.
 *
 * @param target a path with an optional query, or an absolute URL; not decoded
 */
public record RequestLine(String method, String target, boolean isHttp10) {
    /**
     * @param line without its line terminator
     * @throws InvalidMessageException if it is malformed
     */
    public static RequestLine parse(String line) throws InvalidMessageException {
        String[] parts = line.split(" ", -1);
        if (parts.length != 3
                || !MessageHead.isToken(parts[0])
                || parts[1].isEmpty()
                || hasControlCharacter(parts[1])
                || !(parts[2].equals("HTTP/1.1") || parts[2].equals("HTTP/1.0"))) {
            throw InvalidMessageException.badRequest("not an HTTP/1.1 request");
        }
        return new RequestLine(parts[0], parts[1], parts[2].equals("HTTP/1.0"));
    }

    private static boolean hasControlCharacter(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ') {
                return true;
            }
        }
        return false;
    }
}
