package weave.tools.workload.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.VethEnd;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.host.SwitchPorts;

/** The host's half of plugging in, as a network plugin wants it: somebody else does the rest. */
@Privileged
@Timeout(120)
class HostEndsTest {
    private static final String PORT = "vethwl123456789";
    private static final String MEMBER = "vethwg123456789";
    private static final Cable CABLE =
            new Cable(
                    new VethEnd(PORT), new VethEnd(MEMBER).withMac(0x0242_0a20_0001L), 1376, false);

    private final HostEnds ends = new HostEnds("weave", SwitchPorts.ofBridge());
    private NetworkNamespace host;

    @BeforeEach
    void makeBridge() {
        host = NetworkNamespace.create("host");
        host.ip("link add weave type bridge");
        host.ip("link set weave up");
    }

    @AfterEach
    void close() {
        host.close();
    }

    @Test
    void shouldLeaveTheOtherEndOnTheHostForSomebodyToFetch() throws Exception {
        Link port = host.call(() -> ends.plugIn(CABLE));

        assertEquals(PORT, port.name());
        String shown = host.ip("-d link show " + PORT);
        assertTrue(shown.contains("master weave") && shown.contains("hairpin off"), shown);
        assertTrue(shown.contains("mtu 1376") && shown.contains(",UP"), shown);
        String member = host.ip("link show " + MEMBER);
        assertTrue(member.contains("mtu 1376") && !member.contains(",UP"), member);
        for (String end : List.of(PORT, MEMBER)) {
            String file = "/sys/class/net/" + end + "/addr_assign_type";
            assertEquals("3", host.run("cat", file).orFail().strip(), end + " was born with a MAC");
        }
        try (NetworkNamespace box = NetworkNamespace.create("box")) {
            host.ip("link set " + MEMBER + " netns " + box.name() + " name eth0");
            assertTrue(box.ip("link show eth0").contains("02:42:0a:20:00:01"));
            box.ip("link set eth0 up");
            host.call(() -> {
                ends.awaitReady(port.index());
                return null;
            });
            assertTrue(host.ip("-d link show " + PORT).contains("state forwarding"));
            assertFalse(host.ip("addr show dev " + PORT).contains("inet"), "it is no host");
        }
    }

    @Test
    void shouldNoteAtThePortWhoIsThere() throws Exception {
        host.call(() -> ends.plugIn(CABLE, "default/web-1"));
        assertTrue(host.ip("link show " + PORT).contains("alias default/web-1"));
    }

    @Test
    void shouldUnplugAsOftenAsAsked() throws Exception {
        host.call(() -> ends.plugIn(CABLE));
        for (int i = 0; i < 2; i++) {
            host.call(() -> {
                ends.unplug(PORT);
                return null;
            });
            assertFalse(host.ip("link").contains("vethw"));
        }
    }

    @Test
    void shouldLeaveNothingBehindWhenTheKernelRefuses() throws Exception {
        SwitchPorts refusing =
                new SwitchPorts() {
                    @Override
                    public void add(
                            Links links, Link port, Link bridge, boolean hairpin, String who) {
                        throw new LinuxException("add " + port.name(), Errno.EBUSY);
                    }

                    @Override
                    public boolean isReady(Link port) {
                        return true;
                    }
                };
        assertEquals(Errno.EBUSY, refusal(new HostEnds("weave", refusing)));
        assertFalse(host.ip("link").contains("vethw"));
        assertEquals(Errno.ENODEV, refusal(new HostEnds("other", SwitchPorts.ofBridge())));
        assertFalse(host.ip("link").contains("vethw"));

        host.ip("link add " + MEMBER + " type bridge");
        assertEquals(Errno.EEXIST, refusal(ends));
        assertFalse(host.ip("link").contains(PORT));
        assertTrue(host.ip("link").contains(MEMBER));
    }

    @Test
    void shouldPutPortsBackWhoseBridgeWasDeleted() throws Exception {
        int port = host.call(() -> ends.plugIn(CABLE)).index();
        assertEquals(0, host.call(() -> ends.plugInAgain(List.of(port))));
        host.ip("link del weave");
        assertEquals(0, host.call(() -> ends.plugInAgain(List.of(port))));
        assertThrows(
                LinuxException.class,
                () ->
                        host.call(() -> {
                            ends.plugInAgain(port);
                            return null;
                        }));
        host.ip("link add weave type bridge");
        assertEquals(1, host.call(() -> ends.plugInAgain(List.of(port, 9999))));
        String shown = host.ip("-d link show " + PORT);
        assertTrue(shown.contains("master weave") && shown.contains("hairpin on"), shown);
    }

    private int refusal(HostEnds from) {
        return assertThrows(LinuxException.class, () -> host.call(() -> from.plugIn(CABLE)))
                .errno();
    }
}
