package weave.tools.discovery;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/**
 * All IPv4 addresses of a name, from the system's resolver.
 *
 * @param value {@code name[:port]}
 */
record AddressSource(String value) implements PeerSource {
    static final String FLAG = "--peers-dns";

    @Override
    public String flag() {
        return FLAG;
    }

    @Override
    public List<String> read() throws IOException {
        String name = value.split(":", 2)[0];
        String port = value.substring(name.length());
        try {
            return Stream.of(InetAddress.getAllByName(name))
                    .filter(Inet4Address.class::isInstance)
                    .map(address -> address.getHostAddress() + port)
                    .toList();
        } catch (UnknownHostException e) {
            throw new IOException("the name does not resolve", e);
        }
    }
}
