package weave.bench.carrier;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Side;

/**
 * A carrier on an underlay that behaves more like a real one than a plain veth pair does.
 *
 * @param program that {@code tune} needs
 * @param tune changes one host's uplink, before the carrier starts
 */
public record TunedLink(String name, Carrier carrier, String program, BiConsumer<Lab, Side> tune)
        implements Carrier {
    /** Source ports with the same low byte share a limit. */
    private static final int CLASSES = 256;

    /** The link carries single frames: it has no segmentation offloads, and GRO at its far end. */
    public static TunedLink wire(String name, Carrier carrier) {
        String command =
                "ethtool -K "
                        + Lab.UPLINK
                        + " tso off tx-udp-segmentation off tx-udp_tnl-segmentation off"
                        + " tx-udp_tnl-csum-segmentation off gro on";
        return new TunedLink(
                name, carrier, "ethtool", (lab, side) -> lab.host(side).output(command.split(" ")));
    }

    /** The same link with an MTU of 9000. */
    public static TunedLink jumbo(String name, Carrier carrier) {
        return wire(name, carrier)
                .then((lab, side) -> lab.host(side).ip("link set " + Lab.UPLINK + " mtu 9000"));
    }

    /** The same link without GRO, so that the receiver handles each frame. */
    public static TunedLink withoutGro(String name, Carrier carrier) {
        return wire(name, carrier)
                .then((lab, side) ->
                        lab.host(side).output("ethtool", "-K", Lab.UPLINK, "gro", "off"));
    }

    private TunedLink then(BiConsumer<Lab, Side> further) {
        return new TunedLink(name, carrier, program, tune.andThen(further));
    }

    /** Two links of 500 Mbit/s, over which ECMP spreads the flows by their ports. */
    public static TunedLink multipath(String name, Carrier carrier) {
        return new TunedLink(name, carrier, "tc", TunedLink::addSecondLink);
    }

    private static void addSecondLink(Lab lab, Side side) {
        Namespace host = lab.host(side);
        if (side == Side.LEFT) {
            host.ip("link add up1 type veth peer name up1 netns " + lab.host(Side.RIGHT).name());
        }
        host.ip("addr add 10.99.1." + side.number() + "/24 dev up1");
        host.ip("link set up1 up");
        host.output("sysctl", "-qw", "net.ipv4.fib_multipath_hash_policy=1");
        host.output("sysctl", "-qw", "net.ipv4.conf.all.rp_filter=2");
        host.ip(
                "route add %1$s src %2$s nexthop via %1$s dev %3$s nexthop via 10.99.1.%4$d"
                        .formatted(
                                Lab.hostIp(side.other()),
                                Lab.hostIp(side),
                                Lab.UPLINK,
                                side.other().number()));
        for (String link : List.of(Lab.UPLINK, "up1")) {
            String limit =
                    "tc qdisc add dev " + link + " root tbf rate 500mbit burst 256k limit 4m";
            host.output(limit.split(" "));
        }
    }

    /** The link limits each UDP source port to 500 Mbit/s, as clouds limit each flow. */
    public static TunedLink limited(Carrier carrier) {
        return new TunedLink(
                carrier.name(),
                carrier,
                "tc",
                (lab, side) ->
                        lab.host(side)
                                .output("tc", "-batch", lab.write(side, "htb", htb()).toString()));
    }

    private static String htb() {
        String on = " add dev " + Lab.UPLINK + " parent 1: ";
        String filter = "filter" + on + "prio 1 protocol ip ";
        List<String> lines = new ArrayList<>();
        lines.add("qdisc add dev " + Lab.UPLINK + " root handle 1: htb");
        lines.add(filter + "handle 2: u32 divisor " + CLASSES);
        for (int i = 0; i < CLASSES; i++) {
            String id = "1:" + Integer.toHexString(i + 1);
            lines.add(
                    "class" + on + "classid " + id + " htb rate 500mbit burst 256k quantum 65536");
            lines.add(
                    filter + "u32 ht 2:" + Integer.toHexString(i) + ": match u32 0 0 flowid " + id);
        }
        lines.add(filter + "u32 match ip protocol 17 0xff hashkey mask 0x00ff0000 at 20 link 2:");
        return String.join("\n", lines) + "\n";
    }

    @Override
    public List<String> programs() {
        return Stream.concat(carrier.programs().stream(), Stream.of(program)).toList();
    }

    @Override
    public String version() {
        return carrier.version();
    }

    @Override
    public boolean needsWarmUp() {
        return carrier.needsWarmUp();
    }

    @Override
    public Ends up(Lab lab) {
        for (Side side : Side.values()) {
            tune.accept(lab, side);
        }
        return carrier.up(lab);
    }

    @Override
    public void verifyPath() {
        carrier.verifyPath();
    }
}
