package weave.tools.tune;

import java.util.List;
import java.util.Map;

/**
 * A VLAN, bond, bridge or other device of an uplink that is no hardware.
 *
 * @param lower the devices through which it sends
 * @param offloads as those of a {@link Nic}
 * @param bondMode such as 802.3ad; empty if it is no bond
 * @param bondHash the {@code xmit_hash_policy}; empty unless the mode selects members by it
 */
public record SoftwareDevice(
        String name,
        List<String> lower,
        Map<String, String> offloads,
        String bondMode,
        String bondHash) {
    private static final List<String> HASHING_MODES =
            List.of("802.3ad", "balance-xor", "balance-tlb");

    static SoftwareDevice read(HostAccess host, String name, List<String> lower) {
        String mode = bondOption(host, name, "mode");
        return new SoftwareDevice(
                name,
                lower,
                Nic.offloads(host, name),
                mode,
                HASHING_MODES.contains(mode) ? bondOption(host, name, "xmit_hash_policy") : "");
    }

    /** The file holds the value's name and its number. */
    private static String bondOption(HostAccess host, String name, String option) {
        return host.read(Nic.folder(name) + "bonding/" + option).replaceFirst("(?s)\\s.*", "");
    }
}
