package weave.tools.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import weave.gossip.mesh.AddressText;
import weave.gossip.mesh.PeerSyntax;
import weave.gossip.mesh.UnderlayRoutes;

/**
 * The addresses of a name, from the system's resolver.
 *
 * @param value {@code name[:port]}
 * @param source the address to dial from; {@code null} for any
 * @param listsBothFamilies needed for reclaiming: a host of the other family must not count as
 *     unlisted
 */
record AddressSource(String value, InetAddress source, boolean listsBothFamilies)
        implements PeerSource {
    static final String FLAG = "--peers-dns";

    @Override
    public String flag() {
        return FLAG;
    }

    @Override
    public List<String> read() throws IOException {
        InetSocketAddress name = PeerSyntax.unresolved(value, 0).orElseThrow();
        int port = name.getPort();
        try {
            List<InetAddress> all = List.of(InetAddress.getAllByName(name.getHostString()));
            List<InetAddress> listed =
                    listsBothFamilies ? all : UnderlayRoutes.preferred(source, all);
            return listed.stream()
                    .map(one -> port == 0 ? AddressText.of(one) : AddressText.of(one, port))
                    .toList();
        } catch (UnknownHostException e) {
            throw new IOException("the name does not resolve", e);
        }
    }
}
