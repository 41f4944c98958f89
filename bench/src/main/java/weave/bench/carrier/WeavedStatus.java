package weave.bench.carrier;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.bench.lab.Json;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;

/** Reads the status of our daemons over HTTP. */
public final class WeavedStatus {
    static final int HTTP_PORT = 6784;

    private static final String AFTER_PATH =
            " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
    private static final Pattern CIPHER = Pattern.compile("\"cipher\" *: *\"([^\"]+)\"");
    private static final Pattern ENCRYPTED = Pattern.compile(" established +encrypted ");
    private static final int TIMEOUT_MILLIS = 10_000;

    /** A daemon first reads the host's rules, which is slow with thousands of services. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    private WeavedStatus() {}

    /** Waits until the daemon on a host answers. */
    static void awaitAnswer(Namespace host) {
        Patience.until(
                START_TIMEOUT,
                () -> "weaved does not respond to HTTP requests",
                () -> !connections(host).isEmpty());
    }

    /** Waits until both daemons send their frames by this overlay, for example "fastdp". */
    public static void awaitCarriedBy(String overlay, Lab lab) {
        for (Side side : Side.values()) {
            Namespace host = lab.host(side);
            Patience.until(
                    Patience.SOON,
                    () -> "no connection over " + overlay + ": " + connections(host).strip(),
                    () -> isCarriedBy(overlay, connections(host)));
        }
    }

    /** Waits until both daemons have an encrypted connection. */
    static void awaitEncryption(Lab lab) {
        for (Side side : Side.values()) {
            Namespace host = lab.host(side);
            Patience.until(
                    Patience.SOON,
                    () -> "no encrypted connection: " + connections(host).strip(),
                    () -> ENCRYPTED.matcher(connections(host)).find());
        }
    }

    /** Returns the cipher of a daemon's connection; empty if it is not encrypted. */
    static String cipher(Namespace host) {
        Matcher cipher = CIPHER.matcher(get(host, "/report"));
        return cipher.find() ? cipher.group(1) : "";
    }

    /** Returns a daemon's report; a missing node while the daemon does not respond. */
    public static JsonNode report(Namespace host) {
        return json(host, "/report");
    }

    /** The JSON at a path; a missing node if there is none. */
    public static JsonNode json(Namespace host, String path) {
        String response = get(host, path);
        return Json.parse(response.substring(Math.max(0, response.indexOf('{'))));
    }

    /** Returns the status line on whether containers' frames bypass the bridge, and why not. */
    public static String bridgeBypass(Namespace host) {
        return get(host, "/status/dataplane")
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("Containers:"))
                .findFirst()
                .orElse("no line about containers");
    }

    /** Tells whether a page of connections has an established one by this overlay. */
    static boolean isCarriedBy(String overlay, String page) {
        // Direct routing is a path of the fast datapath.
        String names = overlay.equals("fastdp") ? "(fastdp|direct)" : overlay;
        Pattern line = Pattern.compile(" established +(encrypted +)?" + names + " ");
        return line.matcher(page).find();
    }

    /** Reads a daemon's page of connections; empty while the daemon does not answer. */
    static String connections(Namespace host) {
        return get(host, "/status/connections");
    }

    private static String get(Namespace host, String path) {
        byte[] request = ("GET " + path + AFTER_PATH).getBytes(StandardCharsets.US_ASCII);
        return host.call(() -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), HTTP_PORT)) {
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.getOutputStream().write(request);
                byte[] answer = socket.getInputStream().readAllBytes();
                return new String(answer, StandardCharsets.UTF_8);
            } catch (IOException notYet) {
                return "";
            }
        });
    }
}
