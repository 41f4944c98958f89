package weave.tools.dns;

import java.net.InetAddress;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.Executor;
import weave.gossip.dns.DnsName;
import weave.gossip.dns.NameEntry;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.RecordData;
import weave.tools.workload.addressing.LocalDnsServer;
import weave.tools.workload.addressing.NameRegistry;

/** The mesh's names as the host's work gives and takes them: on the control loop. */
final class NameserverRegistry implements NameRegistry {
    private final Executor loop;
    private final Nameserver names;
    private final LocalDnsServer server;

    NameserverRegistry(Executor loop, Nameserver names, LocalDnsServer server) {
        this.server = server;
        this.loop = loop;
        this.names = names;
    }

    @Override
    public Optional<LocalDnsServer> server() {
        return Optional.of(server);
    }

    @Override
    public Optional<String> objection(String name) {
        boolean isName =
                name.chars().noneMatch(Character::isISOControl) && DnsName.wire(name).isPresent();
        String qualified = DnsName.qualified(name);
        return isName && qualified.length() > 1 && DnsName.isWithin(names.domain(), qualified)
                ? Optional.empty()
                : Optional.of("want a name like db." + names.domain());
    }

    @Override
    public void add(String ident, String name, InetAddress address) {
        data(address).ifPresent(data -> loop.execute(() -> names.add(name, ident, data)));
    }

    @Override
    public void copy(String ident, InetAddress ipv4, InetAddress address) {
        Optional<RecordData> source = data(ipv4);
        loop.execute(() ->
                names.unordered().stream()
                        .filter(entry -> entry.tombstone() == 0)
                        .filter(entry -> entry.containerId().equals(ident))
                        .filter(entry -> source.equals(Optional.of(entry.data())))
                        .map(NameEntry::hostname)
                        .toList()
                        .forEach(name ->
                                data(address).ifPresent(data -> names.add(name, ident, data))));
    }

    @Override
    public void remove(String ident, Collection<InetAddress> addresses) {
        for (InetAddress address : addresses) {
            data(address).ifPresent(data -> loop.execute(() -> remove(ident, data)));
        }
    }

    private void remove(String ident, RecordData data) {
        names.delete(Optional.empty(), Optional.of(ident), Optional.of(data));
    }

    private static Optional<RecordData> data(InetAddress address) {
        return RecordData.address(address.getHostAddress());
    }
}
