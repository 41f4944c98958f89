package weave.tools.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;

/**
 * What a daemon answered: the status code and the body. Asked over a plain socket, because a client
 * with a pool would mix up the daemons, which all have the same address.
 */
record HttpAnswer(int code, String body) {
    /** Asks the daemon of the namespace that the calling thread is in. */
    static HttpAnswer ask(int port, String method, String path, String form) throws IOException {
        return ask(port, method, path, form, Host.SOON);
    }

    static HttpAnswer ask(int port, String method, String path, String form, Duration timeout)
            throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout((int) timeout.toMillis());
            socket.getOutputStream().write(request(method, path, form));
            return parse(new String(socket.getInputStream().readAllBytes(), UTF_8));
        }
    }

    static byte[] request(String method, String path, String form) {
        String request =
                method
                        + " "
                        + path
                        + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAccept: */*\r\n"
                        + "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: "
                        + form.getBytes(UTF_8).length
                        + "\r\n\r\n"
                        + form;
        return request.getBytes(UTF_8);
    }

    static HttpAnswer parse(String answer) throws IOException {
        int head = answer.indexOf("\r\n\r\n");
        if (head < 0) {
            throw new IOException("no HTTP answer: " + answer);
        }
        return new HttpAnswer(
                Integer.parseInt(answer.split(" ", 3)[1]), answer.substring(head + 4));
    }
}
