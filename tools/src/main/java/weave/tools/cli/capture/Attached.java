package weave.tools.cli.capture;

import java.util.Arrays;
import java.util.List;
import weave.core.peer.PeerName;

/**
 * Somebody on this host's switch, as the daemon lists them.
 *
 * @param mac 48 bits
 * @param addresses with their prefix lengths
 */
public record Attached(String ident, long mac, List<String> addresses) {
    /** Reads lines of {@code weave ps}: ident, MAC and addresses, with blanks between. */
    public static List<Attached> parse(String list) {
        return list.lines()
                .map(line -> line.split(" "))
                .filter(words -> words.length > 1)
                .map(words ->
                        new Attached(
                                words[0],
                                PeerName.parse(words[1]).value(),
                                Arrays.asList(words).subList(2, words.length)))
                .toList();
    }

    /** Whether it has an IP address, with or without prefix length. */
    public boolean has(String address) {
        return addresses.stream()
                .anyMatch(own -> own.equals(address) || own.startsWith(address + "/"));
    }

    Sender sender() {
        return new Sender(ident, String.join(" ", addresses));
    }
}
