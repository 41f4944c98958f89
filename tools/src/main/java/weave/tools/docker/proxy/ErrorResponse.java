package weave.tools.docker.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;

/** The proxy's own error responses, in the format that Docker clients display. */
final class ErrorResponse {
    private ErrorResponse() {}

    /**
     * Encodes a response.
     *
     * @param staysOpen whether the client may send further requests
     */
    static byte[] of(int status, String reason, boolean staysOpen) {
        byte[] body = JsonBodies.message(reason.replaceAll("\\s*[\r\n]+\\s*", " "));
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        String head =
                "HTTP/1.1 "
                        + status
                        + " weave\r\nContent-Type: application/json\r\nContent-Length: "
                        + body.length
                        + (staysOpen ? "" : "\r\nConnection: close")
                        + "\r\n\r\n";
        response.writeBytes(head.getBytes(US_ASCII));
        response.writeBytes(body);
        return response.toByteArray();
    }
}
