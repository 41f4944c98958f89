package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.core.frame.Ethernet;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/** Compares what crosses the overlay, byte for byte, with what crosses a plain Linux bridge. */
abstract class FrameKindsCases {
    private static final String LINK = "ethwe";

    /** Frames in flight: fewer than any queue on the way holds. */
    private static final int BURST = 63;

    @RegisterExtension final Lab lab = new Lab();

    /**
     * @param overlay what {@code weave status connections} calls the path
     */
    void compareWithBridge(String overlay, String... flags) {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start(flags);
        List<String> joining = new ArrayList<>(List.of(flags));
        joining.add("--peers=" + one.address());
        two.start(joining.toArray(String[]::new));
        one.awaitCarriedBy(overlay, two);
        Container left = lab.attached(one);
        Container right = lab.attached(two);
        left.awaitReaches(right, Host.SOON);
        compare(left.namespace(), right.namespace());
    }

    private void compare(NetworkNamespace left, NetworkNamespace right) {
        NetworkNamespace bridge = lab.namespace("bridge");
        bridge.ip("link add plain up type bridge");
        RawLink plainLeft = new RawLink(plug(bridge, "left"), LINK);
        RawLink expected = new RawLink(plug(bridge, "right"), LINK).capture(lab.folder());
        RawLink sender = new RawLink(left, LINK);
        RawLink actual = new RawLink(right, LINK).capture(lab.folder());
        List<byte[]> frames = SampleFrames.between(sender.mac(), actual.mac(), Lab.CONTAINER_MTU);
        plainLeft.send(frames);
        String last = describe(frames.getLast());
        Await.until("the bridge forwards", Host.SOON, () -> read(expected).contains(last));
        List<String> reference = read(expected);
        for (int from = 0; from < frames.size(); from += BURST) {
            List<byte[]> burst = frames.subList(from, Math.min(from + BURST, frames.size()));
            sender.send(burst);
            List<String> missing = new ArrayList<>();
            burst.forEach(frame -> missing.add(describe(frame)));
            missing.retainAll(reference);
            Await.until(
                    () -> "these arrive: " + missing,
                    Host.SOON,
                    () -> {
                        missing.removeAll(read(actual));
                        return missing.isEmpty();
                    });
        }
        assertEquals(reference, read(actual));
    }

    private NetworkNamespace plug(NetworkNamespace bridge, String port) {
        NetworkNamespace end = lab.namespace(port);
        NetworkNamespace.join(bridge, port, end, LINK);
        bridge.ip("link set " + port + " mtu " + Lab.CONTAINER_MTU + " master plain");
        end.ip("link set " + LINK + " mtu " + Lab.CONTAINER_MTU);
        Await.until(
                port + " forwards",
                Host.SOON,
                () -> bridge.ip("-d link show " + port).contains("state forwarding"));
        return end;
    }

    /** The samples captured so far, sorted. */
    private static List<String> read(RawLink link) {
        return link.captured().stream()
                .filter(SampleFrames::isSample)
                .map(FrameKindsCases::describe)
                .sorted()
                .toList();
    }

    private static String describe(byte[] frame) {
        CRC32 crc = new CRC32();
        crc.update(frame);
        int header = Ethernet.HEADER_LENGTH + 2 * Ethernet.VLAN_TAG_LENGTH;
        String start = HexFormat.of().formatHex(frame, 0, header);
        return start + " length " + frame.length + " crc " + crc.getValue();
    }
}
