package weave.tools.dns;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import weave.gossip.ipam.Cidr;
import weave.linux.LinuxException;
import weave.tools.host.ContainerNetworks;

/**
 * Whose questions about names are answered: those of containers, of this host, and of the networks
 * that the operator named. Asked on one thread, for every question.
 */
final class DnsClients implements Predicate<InetAddress> {
    private static final Logger LOG = System.getLogger("weaved.dns");

    /** For how long a network is remembered before its bridge is looked for again. */
    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * How soon a question of somebody unknown makes us look again. Containers may ask as soon as
     * their network is made, but strangers must not keep us busy.
     */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How often the log tells of strangers. Metrics count them all. */
    private static final long TOLD_NANOS = TimeUnit.HOURS.toNanos(1);

    private final ContainerNetworks containers;
    private final List<Network> always;
    private List<Network> found = List.of();
    private long lookedNanos = System.nanoTime() - KEPT_NANOS;
    private long toldNanos = System.nanoTime() - TOLD_NANOS;

    /**
     * @param containers the networks of containers on this host
     * @param always networks whose questions are answered wherever they are
     */
    DnsClients(ContainerNetworks containers, List<Cidr> always) {
        this.containers = containers;
        this.always = always.stream().map(Network::of).toList();
    }

    @Override
    public boolean test(InetAddress client) {
        if (client.isLoopbackAddress()) {
            return true;
        }
        byte[] address = unmapped(client.getAddress());
        if (contains(always, address)) {
            return true;
        }
        long sinceLook = System.nanoTime() - lookedNanos;
        if (sinceLook < KEPT_NANOS && contains(found, address)) {
            return true;
        }
        if (sinceLook >= PAUSE_NANOS) {
            look();
        }
        boolean isKnown = contains(found, address);
        if (!isKnown) {
            tell(client);
        }
        return isKnown;
    }

    private void look() {
        try {
            found = containers.look().stream().map(Network::of).toList();
        } catch (LinuxException refused) {
            LOG.log(
                    Level.WARNING,
                    "cannot list the subnets of DNS clients: " + refused.getMessage());
        }
        lookedNanos = System.nanoTime();
    }

    private void tell(InetAddress client) {
        long now = System.nanoTime();
        if (now - toldNanos >= TOLD_NANOS) {
            toldNanos = now;
            LOG.log(
                    Level.INFO,
                    "refused a DNS query from "
                            + client.getHostAddress()
                            + ", which is not a container on this host; to allow it, set"
                            + " --dns-allow=<subnet>");
        }
    }

    private static boolean contains(List<Network> networks, byte[] address) {
        for (int i = 0; i < networks.size(); i++) {
            if (networks.get(i).contains(address)) {
                return true;
            }
        }
        return false;
    }

    /** A socket of IPv6 shows clients of IPv4 as ::ffff:10.32.0.1. */
    private static byte[] unmapped(byte[] address) {
        if (address.length != 16 || address[10] != -1 || address[11] != -1) {
            return address;
        }
        for (int i = 0; i < 10; i++) {
            if (address[i] != 0) {
                return address;
            }
        }
        return new byte[] {address[12], address[13], address[14], address[15]};
    }

    /** The bytes of a network's first address, to be compared without garbage. */
    private record Network(byte[] start, int prefixLength) {
        static Network of(Cidr cidr) {
            return new Network(cidr.network().address().getAddress(), cidr.prefixLength());
        }

        boolean contains(byte[] address) {
            if (address.length != start.length) {
                return false;
            }
            int whole = prefixLength / Byte.SIZE;
            for (int i = 0; i < whole; i++) {
                if (address[i] != start[i]) {
                    return false;
                }
            }
            int rest = prefixLength % Byte.SIZE;
            return rest == 0 || ((address[whole] ^ start[whole]) & 0xFF) >>> Byte.SIZE - rest == 0;
        }
    }
}
