package weave.tools.discovery;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import weave.gossip.dns.server.UpstreamServers;
import weave.gossip.mesh.PeerSyntax;
import weave.tools.support.dns.DnsQuery;

/**
 * The targets of a name's SRV records, whatever their priority and weight. The mesh resolves them.
 *
 * @param value a fully qualified name
 */
record SrvSource(String value, Path resolvConf) implements PeerSource {
    static final String FLAG = "--peers-srv";

    /** The next nameserver, and the next poll, are the retries. */
    private static final int TRIES = 1;

    private static final int PRIORITY_AND_WEIGHT_BYTES = 4;

    @Override
    public String flag() {
        return FLAG;
    }

    @Override
    public List<String> read() throws IOException {
        String failure = "no nameserver in " + resolvConf;
        for (InetSocketAddress server : nameservers()) {
            try {
                return peers(DnsQuery.ask(server, value, DnsRecordType.SRV, TRIES));
            } catch (IOException e) {
                failure = "nameserver " + UpstreamServers.text(server) + ": " + e.getMessage();
            }
        }
        throw new IOException(failure);
    }

    private List<InetSocketAddress> nameservers() throws IOException {
        return Files.exists(resolvConf) ? UpstreamServers.listedIn(resolvConf) : List.of();
    }

    private static List<String> peers(DnsQuery.Response response) throws IOException {
        if (!response.code().equals(DnsResponseCode.NOERROR)) {
            throw new IOException("error " + response.code());
        }
        List<String> peers = new ArrayList<>();
        try {
            for (DnsRawRecord answer : response.answers()) {
                if (!answer.type().equals(DnsRecordType.SRV)) {
                    continue;
                }
                ByteBuf data = answer.content();
                int port = data.skipBytes(PRIORITY_AND_WEIGHT_BYTES).readUnsignedShort();
                String target = DefaultDnsRecordDecoder.decodeName(data);
                // RFC 2782: the root as the target means that there is no such service.
                if (!target.equals(".")) {
                    peers.add(target.toLowerCase(Locale.ROOT) + ":" + port);
                }
            }
        } catch (RuntimeException e) {
            throw new IOException("malformed response", e);
        }
        if (!peers.stream().allMatch(PeerSyntax::isValid)) {
            throw new IOException("an SRV record has an invalid target or port");
        }
        return peers;
    }
}
