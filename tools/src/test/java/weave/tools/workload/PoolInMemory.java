package weave.tools.workload;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.addressing.AddressPool;

/** Remembers who has which address, and lets anybody have any. */
public final class PoolInMemory implements AddressPool {
    final Map<Cidr, String> owners = new LinkedHashMap<>();
    final Set<String> dead = new HashSet<>();

    @Override
    public Cidr allocate(String ident, Optional<Cidr> subnet) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void claim(String ident, Cidr address) {
        owners.put(address, ident);
    }

    @Override
    public void adopt(String ident, Cidr address) {
        claim(ident, address);
    }

    @Override
    public List<Cidr> within(String ident, Optional<Cidr> subnet) {
        return all(ident);
    }

    @Override
    public List<Cidr> all(String ident) {
        return owners.keySet().stream().filter(c -> owners.get(c).equals(ident)).toList();
    }

    @Override
    public void handOver(String from, String to, Cidr address) {
        owners.replace(address, from, to);
    }

    @Override
    public void free(String ident, InetAddress address) {
        owners.entrySet()
                .removeIf(one ->
                        one.getValue().equals(ident) && one.getKey().address().equals(address));
    }

    @Override
    public void started(String ident) {
        dead.remove(ident);
    }

    @Override
    public void died(String ident) {
        dead.add(ident);
    }

    @Override
    public void destroyed(String ident) {
        owners.values().removeIf(ident::equals);
    }

    @Override
    public Set<String> containers() {
        return Set.copyOf(owners.values());
    }
}
