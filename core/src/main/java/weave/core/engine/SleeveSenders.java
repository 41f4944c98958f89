package weave.core.engine;

import java.util.List;
import weave.core.policy.AddressPrefix;
import weave.core.udp.SourceAddress;
import weave.core.udp.UdpAddress;

/**
 * The addresses from which an unencrypted sleeve connection accepts frames. Such a datagram names
 * its sender but proves nothing. A heartbeat does, by the connection UID, so the address of the
 * last one is always accepted.
 */
public final class SleeveSenders {
    /** Every address. */
    public static final SleeveSenders ANY = new SleeveSenders(List.of(AddressPrefix.IPV6));

    /** Only the address of the heartbeats. */
    public static final SleeveSenders HEARTBEATS = new SleeveSenders(List.of());

    private final AddressPrefix[] subnets;

    /**
     * @param subnets accepted in addition to the address of the heartbeats
     */
    public SleeveSenders(List<AddressPrefix> subnets) {
        this.subnets = subnets.toArray(AddressPrefix[]::new);
    }

    /** Whether an address is in one of the subnets. */
    public boolean covers(UdpAddress address) {
        return covers(address.high(), address.low());
    }

    boolean accepts(SourceAddress source, UdpAddress ofHeartbeats) {
        return source.hasIpOf(ofHeartbeats) || covers(source.high(), source.low());
    }

    private boolean covers(long high, long low) {
        for (AddressPrefix subnet : subnets) {
            if (subnet.matches(high, low)) {
                return true;
            }
        }
        return false;
    }
}
