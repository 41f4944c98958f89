package weave.tools.cli.client;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.tools.support.dns.DnsQuery;

/** Asks a DNS server for the addresses of a name. */
public final class DnsLookup {
    private static final int TRIES = 3;

    private DnsLookup() {}

    /**
     * The names that a name is an alias of, and its addresses, those of IPv4 first; nothing if
     * there is no such name.
     *
     * @param listening where the server listens; if on all addresses, it is asked on the loopback
     * @throws IOException if nobody answers, or no sense; the message is one line
     */
    public static List<String> ask(InetSocketAddress listening, String name) throws IOException {
        InetSocketAddress server =
                listening.getAddress().isAnyLocalAddress()
                        ? new InetSocketAddress(
                                InetAddress.getLoopbackAddress(), listening.getPort())
                        : listening;
        Set<String> found = new LinkedHashSet<>();
        for (DnsRecordType type : List.of(DnsRecordType.A, DnsRecordType.AAAA)) {
            for (DnsRawRecord answer : DnsQuery.ask(server, name, type, TRIES).answers()) {
                text(answer).ifPresent(found::add);
            }
        }
        return List.copyOf(found);
    }

    private static Optional<String> text(DnsRawRecord answer) throws IOException {
        DnsRecordType type = answer.type();
        try {
            if (type.equals(DnsRecordType.A) || type.equals(DnsRecordType.AAAA)) {
                byte[] address = ByteBufUtil.getBytes(answer.content());
                return Optional.of(NetUtil.toAddressString(InetAddress.getByAddress(address)));
            }
            return type.equals(DnsRecordType.CNAME)
                    ? Optional.of(DefaultDnsRecordDecoder.decodeName(answer.content()))
                    : Optional.empty();
        } catch (RuntimeException e) {
            throw new IOException("malformed response", e);
        }
    }
}
