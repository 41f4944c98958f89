package weave.tools.hosts;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.testkit.NetworkNamespace;

/** A kind of bridge port with a guest that the daemon does not know. */
enum GuestPort {
    TAP,

    /** Both ends are in the host's namespace, as with Proxmox's firewall bridges. */
    VETH,
    MACVLAN("link add %1$s link %2$s type macvlan mode passthru", ""),

    /** Its lower device is in another namespace, so it resembles a container's veth. */
    FOREIGN_MACVLAN,
    VLAN("link add %1$s link %2$s type vlan id 5", "link add %1$s link %2$s type vlan id 5"),
    BOND("link add %1$s type bond; ip link set %2$s down; ip link set %2$s master %1$s", ""),
    VXLAN("vxlan id 5 dstport 4789"),
    GENEVE("geneve id 5"),
    GRETAP("gretap");

    /** Every kernel that runs the tests has these. */
    static final List<GuestPort> REQUIRED = List.of(TAP, VETH, MACVLAN, FOREIGN_MACVLAN, VXLAN);

    /** For {@code ip}, with the new link, a veth to the other end, and that end's address. */
    private final String near;

    /** The same at the guest's end; empty if the guest sends on the veth itself. */
    private final String far;

    GuestPort() {
        this("", "");
    }

    GuestPort(String tunnel) {
        this(
                "link add %1$s type " + tunnel + " remote %3$s",
                "link add %1$s type " + tunnel + " remote %3$s");
    }

    GuestPort(String near, String far) {
        this.near = near;
        this.far = far;
    }

    boolean isMacvlan() {
        return this == MACVLAN || this == FOREIGN_MACVLAN;
    }

    private String portName() {
        return "guest" + ordinal();
    }

    /**
     * Adds such a port to a host's bridge.
     *
     * @param outside a namespace for the guests' ends
     * @return what the guest sends its frames by; empty if this kernel lacks the kind
     */
    Optional<PacketPort> add(NetworkNamespace host, NetworkNamespace outside) throws Exception {
        Optional<PacketPort> guest = create(host, outside);
        if (guest.isEmpty() && REQUIRED.contains(this)) {
            throw new AssertionError("cannot create a port of kind " + this);
        }
        guest.ifPresent(_ -> host.ip("link set " + portName() + " master weave up"));
        return guest;
    }

    private Optional<PacketPort> create(NetworkNamespace host, NetworkNamespace outside)
            throws Exception {
        String port = portName();
        String lower = "lower" + ordinal();
        if (this == TAP) {
            return Optional.of(PacketPort.ofTap(host, port));
        }
        if (this == VETH || this == FOREIGN_MACVLAN) {
            return Optional.of(createPair(this == VETH ? host : outside, host, lower));
        }
        NetworkNamespace.join(host, lower, outside, lower);
        host.ip("link set " + lower + " mtu 1600");
        outside.ip("link set " + lower + " mtu 1600");
        String subnet = "198.18." + ordinal() + ".";
        if (near.contains("remote")) {
            host.ip("addr add " + subnet + "1/24 dev " + lower);
            outside.ip("addr add " + subnet + "2/24 dev " + lower);
        }
        if (host.run("sh", "-ec", "ip " + near.formatted(port, lower, subnet + 2)).exit() != 0) {
            return Optional.empty();
        }
        if (far.isEmpty()) {
            return Optional.of(PacketPort.onLink(outside, lower, false));
        }
        outside.ip(far.formatted(port, lower, subnet + 1));
        outside.ip("link set " + port + " up");
        return Optional.of(PacketPort.onLink(outside, port, false));
    }

    private PacketPort createPair(NetworkNamespace where, NetworkNamespace host, String end)
            throws Exception {
        List<String> commands = new ArrayList<>();
        String other = this == VETH ? portName() : end + "p";
        commands.add("link add %s arp off type veth peer name %s".formatted(end, other));
        commands.add("link set %s addrgenmode none up".formatted(end));
        if (this == FOREIGN_MACVLAN) {
            commands.add("link set " + other + " up");
            commands.add(
                    "link add link %s name %s netns %s type macvlan mode passthru"
                            .formatted(other, portName(), host.name()));
        }
        commands.forEach(where::ip);
        return PacketPort.onLink(where, end, false);
    }
}
