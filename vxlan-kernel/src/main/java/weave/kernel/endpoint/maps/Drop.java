package weave.kernel.endpoint.maps;

import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;

/**
 * Packets of one kind that policy has kept from passing.
 *
 * @param port the index of the container's port, or {@link #GUEST}
 * @param isKnown whether the port's container was known; nothing passes before
 * @param other the address at the other end
 * @param protocol its number in an IP header
 * @param destination the destination's port; 0 if the protocol has none
 * @param packets how many so far
 * @param seen when the last one came, in units of about a second since the machine's start
 * @param isSpoofed whether the container used a source that is not its own; {@code other} is then
 *     the IP address that it claimed
 */
public record Drop(
        int port,
        boolean isKnown,
        AddressPrefix other,
        Direction direction,
        int protocol,
        int destination,
        long packets,
        int seen,
        boolean isSpoofed) {
    /** In place of the port of a macvlan, macvtap or ipvlan guest of the bridge, which has none. */
    public static final int GUEST = 0;
}
