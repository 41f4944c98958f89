package weave.tools.workload;

import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.gossip.ipam.Cidr;

/** A name that somebody adds to a container's {@code /etc/hosts}. */
public record HostEntry(String name, InetAddress address) {
    /** Docker separates the two by either sign, and puts brackets around IPv6 or none. */
    private static final Pattern TEXT =
            Pattern.compile("([A-Za-z0-9_](?:[A-Za-z0-9_.-]*[A-Za-z0-9_])?)[:=]\\[?([^\\]]+)]?");

    /**
     * Reads {@code db:10.32.0.1}.
     *
     * @throws IllegalArgumentException if it is anything else; the message says what is accepted
     */
    public static HostEntry parse(String text) {
        Matcher parts = TEXT.matcher(text.strip());
        if (parts.matches()) {
            try {
                return new HostEntry(parts.group(1), Cidr.literal(parts.group(2)));
            } catch (IllegalArgumentException _) {
                // Refused like any other.
            }
        }
        throw new IllegalArgumentException(
                "\""
                        + text.replaceAll("\\p{Cntrl}", "?")
                        + "\": want <name>:<address>, like db:10.32.0.1");
    }

    /** As the file has it. */
    String line() {
        return Cidr.text(address) + "\t" + name;
    }
}
