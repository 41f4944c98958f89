package weave.core.policy;

import java.util.List;
import java.util.stream.Stream;

/**
 * The address ranges of the network itself. A domain name never allows an address in them.
 *
 * @param overlay from which containers get their addresses
 * @param services from which services get their ClusterIPs, as far as known
 */
public record AddressRanges(List<AddressPrefix> overlay, List<AddressPrefix> services) {
    public static final AddressRanges NONE = new AddressRanges(List.of(), List.of());

    /** The ranges of both. */
    public AddressRanges plus(AddressRanges other) {
        return new AddressRanges(
                Stream.concat(overlay.stream(), other.overlay.stream()).distinct().toList(),
                Stream.concat(services.stream(), other.services.stream()).distinct().toList());
    }
}
