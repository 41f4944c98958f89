package weave.tools.docker.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;

/** An answer of our own, as Docker's clients show it to their users. */
final class Refusal {
    private Refusal() {}

    /**
     * Writes one.
     *
     * @param staysOpen whether the client may ask for something else
     */
    static byte[] of(int status, String reason, boolean staysOpen) {
        byte[] body = Documents.message(reason.replaceAll("\\s*[\r\n]+\\s*", " "));
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        String head =
                "HTTP/1.1 "
                        + status
                        + " weave\r\nContent-Type: application/json\r\nContent-Length: "
                        + body.length
                        + (staysOpen ? "" : "\r\nConnection: close")
                        + "\r\n\r\n";
        answer.writeBytes(head.getBytes(US_ASCII));
        answer.writeBytes(body);
        return answer.toByteArray();
    }
}
