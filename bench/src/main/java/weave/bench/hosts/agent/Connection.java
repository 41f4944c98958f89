package weave.bench.hosts.agent;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An established connection, from a line of {@code weave status connections}.
 *
 * @param overlay fastdp, direct, sleeve or tcp
 * @param lanes those in use; 1 without bulk traffic
 * @param reason why it does not use a faster overlay; empty if there is none to use
 */
public record Connection(
        String address, String overlay, boolean encrypted, int lanes, String reason) {
    private static final Pattern LINE =
            Pattern.compile(
                    "\\S+ +\\[?(\\S+?)]?:[0-9]+ +established +((?:un)?encrypted +)?(\\w+) +"
                            + "([0-9a-f:]{17})\\(.*?\\)( .*)?");
    private static final Pattern LANES = Pattern.compile(" lanes=([0-9]{1,2})/");
    private static final Pattern REASON = Pattern.compile(" \\((?!NAT\\)|reduced: )(.*)\\)$");

    static Optional<Connection> find(String page, String peerName) {
        return page.lines()
                .map(line -> LINE.matcher(line.strip()))
                .filter(line -> line.matches() && line.group(4).equals(peerName))
                .map(Connection::of)
                .findFirst();
    }

    private static Connection of(Matcher line) {
        String rest = line.group(5) == null ? "" : line.group(5);
        Matcher lanes = LANES.matcher(rest);
        Matcher reason = REASON.matcher(rest);
        return new Connection(
                line.group(1),
                line.group(3),
                line.group(2) != null && line.group(2).startsWith("encrypted"),
                lanes.find() ? Integer.parseInt(lanes.group(1)) : 1,
                reason.find() ? reason.group(1) : "");
    }

    /** Whether frames pass through the daemon. */
    public boolean usesUserSpace() {
        return overlay.equals("sleeve") || overlay.equals("tcp");
    }
}
