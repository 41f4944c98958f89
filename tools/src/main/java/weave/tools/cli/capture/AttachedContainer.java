package weave.tools.cli.capture;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import weave.core.peer.PeerName;
import weave.gossip.mesh.AddressText;
import weave.tools.cli.client.WeaveClient;
import weave.tools.support.http.BareHttp.Reply;

/**
 * A container on this host's switch, as listed by {@code weave ps}.
 *
 * @param mac 48 bits
 * @param addresses in CIDR notation
 */
public record AttachedContainer(String ident, long mac, List<String> addresses) {
    /** All of this host; none if the daemon refuses the request. */
    public static List<AttachedContainer> all(WeaveClient daemon) throws IOException {
        Reply reply = daemon.attached(List.of());
        return reply.isSuccess() ? parse(reply.body()) : List.of();
    }

    /** Parses the output of {@code weave ps}: ID, MAC and addresses, separated by spaces. */
    public static List<AttachedContainer> parse(String list) {
        return list.lines()
                .map(line -> line.split(" "))
                .filter(words -> words.length > 1)
                .map(words ->
                        new AttachedContainer(
                                words[0],
                                PeerName.parse(words[1]).value(),
                                Arrays.asList(words).subList(2, words.length)))
                .toList();
    }

    /** Whether it has this IP address, given with or without a prefix length. */
    public boolean has(String address) {
        String host = address.split("/", 2)[0];
        InetAddress ip = AddressText.literal(host);
        String wanted =
                ip == null ? address : AddressText.of(ip) + address.substring(host.length());
        return addresses.stream()
                .anyMatch(own -> own.equals(wanted) || own.startsWith(wanted + "/"));
    }

    SenderLabel sender() {
        return new SenderLabel(ident, String.join(" ", addresses));
    }
}
