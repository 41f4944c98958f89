package weave.tools.tune;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import weave.kernel.link.Link;

/**
 * The devices through which the routes' packets pass.
 *
 * @param nics the hardware, each paravirtual NIC before its virtual function; a route's own
 *     interface if there is no hardware below it
 * @param devices the VLANs, bonds, bridges and other software devices, lowest first
 */
record UplinkStack(List<Nic> nics, List<SoftwareDevice> devices) {
    private static final String LOWER = "lower_";

    static UplinkStack of(HostAccess host, List<Route> routes) {
        Map<String, List<String>> lower = new LinkedHashMap<>();
        Set<String> nics = new LinkedHashSet<>();
        for (String top : routes.stream().map(Route::device).distinct().toList()) {
            Map<String, List<String>> stack = new LinkedHashMap<>();
            descend(host, top, new LinkedHashSet<>(), stack);
            List<String> hardware = hardware(host, top, stack);
            if (hardware.isEmpty()) {
                nics.add(top);
            } else {
                nics.addAll(hardware);
                // The other ports of a bridge lead to containers and guests.
                List<String> idle =
                        stack.keySet().stream()
                                .filter(name -> hardware(host, name, stack).isEmpty())
                                .toList();
                idle.forEach(stack::remove);
                stack.replaceAll((_, below) -> retained(below, stack.keySet()));
            }
            stack.forEach(lower::putIfAbsent);
        }
        List<SoftwareDevice> devices = new ArrayList<>();
        lower.forEach((name, below) -> {
            if (!Nic.isHardware(host, name) && !(below.isEmpty() && nics.contains(name))) {
                devices.add(SoftwareDevice.read(host, name, below));
            }
        });
        return new UplinkStack(
                nics.stream()
                        .map(name -> Nic.read(host, name, retained(lower.get(name), nics)))
                        .toList(),
                List.copyOf(devices));
    }

    /** Adds a device after those below it. A bridge's port may be a tunnel on that bridge. */
    private static void descend(
            HostAccess host, String name, Set<String> seen, Map<String, List<String>> stack) {
        seen.add(name);
        List<String> below = new ArrayList<>();
        for (String next : directlyBelow(host, name)) {
            if (!seen.contains(next)) {
                descend(host, next, seen, stack);
            }
            if (stack.containsKey(next)) {
                below.add(next);
            }
        }
        stack.put(name, List.copyOf(below));
    }

    /** Parents and members, and the devices that a driver has linked to it only in sysfs. */
    private static List<String> directlyBelow(HostAccess host, String name) {
        Stream<String> modelled =
                host.uplinks().nics(name, link -> !link.name().equals(name)).stream()
                        .map(Link::name);
        Stream<String> linked =
                host.list(Nic.folder(name), LOWER + ".+").stream()
                        .map(file -> file.substring(LOWER.length()));
        return Stream.concat(modelled, linked)
                .distinct()
                .filter(below -> !isLocalPort(host, below))
                .toList();
    }

    /** A guest's TAP, whose offloads the guest chooses. */
    private static boolean isLocalPort(HostAccess host, String name) {
        return host.exists(Nic.folder(name) + "tun_flags");
    }

    /** The hardware at and below a device, from the top. */
    private static List<String> hardware(
            HostAccess host, String name, Map<String, List<String>> stack) {
        return Stream.concat(
                        Stream.of(name).filter(own -> Nic.isHardware(host, own)),
                        stack.get(name).stream()
                                .flatMap(below -> hardware(host, below, stack).stream()))
                .distinct()
                .toList();
    }

    private static List<String> retained(List<String> names, Collection<String> kept) {
        return names.stream().filter(kept::contains).toList();
    }

    /** Whether a NIC belongs to a bond of which only one member works at a time. */
    boolean isInFailoverBond(Nic nic) {
        List<String> names = new ArrayList<>(List.of(nic.name()));
        above(nic).forEach(upper -> names.add(upper.name()));
        return devices.stream()
                .filter(device -> device.bondMode().equals("active-backup"))
                .anyMatch(bond -> bond.lower().stream().anyMatch(names::contains));
    }

    /** The paravirtual NICs that send through this one. */
    List<Nic> above(Nic nic) {
        return nics.stream().filter(upper -> upper.lower().contains(nic.name())).toList();
    }
}
