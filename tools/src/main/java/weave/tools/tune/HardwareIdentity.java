package weave.tools.tune;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Identifies an interface across boots, which may give it another name and index.
 *
 * @param driver tells a virtual function from the synthetic NIC that has the same address
 * @param address the permanent MAC address; empty if it has none
 * @param bus its place on the bus; empty for a virtual interface
 */
record HardwareIdentity(String name, String driver, String address, String bus) {
    HardwareIdentity {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(driver, "driver");
        Objects.requireNonNull(address, "address");
        Objects.requireNonNull(bus, "bus");
    }

    static HardwareIdentity of(HostAccess host, String name) {
        String information = host.query("ethtool", "-i", name);
        String driver = EthtoolOutput.field(information, "driver");
        if (!isHardware(host, name)) {
            return new HardwareIdentity(name, driver, "", "");
        }
        String address =
                EthtoolOutput.field(host.query("ethtool", "-P", name), "Permanent address");
        // Some drivers report the address that they made up as permanent.
        boolean isRandom = host.number(Nic.folder(name) + "addr_assign_type") == 1;
        boolean isPermanent = !isRandom && address.matches("(?![0:]*$)[0-9a-f:]+");
        return new HardwareIdentity(
                name,
                driver,
                isPermanent ? address : "",
                EthtoolOutput.field(information, "bus-info"));
    }

    private static boolean isHardware(HostAccess host, String name) {
        return host.exists(Nic.folder(name) + "device");
    }

    /** The present name; empty if the interface is missing, or several could be it. */
    Optional<String> locate(HostAccess host) {
        if (host.exists(Nic.folder(name)) && isSame(of(host, name))) {
            return Optional.of(name);
        }
        if (address.isEmpty() && bus.isEmpty()) {
            return Optional.empty();
        }
        List<String> found =
                host.list("/sys/class/net", ".*").stream()
                        .filter(other -> isHardware(host, other) && isSame(of(host, other)))
                        .toList();
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }

    private boolean isSame(HardwareIdentity other) {
        return driver.equals(other.driver)
                && (address.isEmpty() ? bus.equals(other.bus) : address.equals(other.address));
    }
}
