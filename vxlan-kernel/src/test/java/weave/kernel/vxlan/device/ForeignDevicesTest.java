package weave.kernel.vxlan.device;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.kernel.attach.ProgramKeeper;
import weave.kernel.link.Link;
import weave.kernel.vxlan.VxlanHost;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.testkit.InKernelLab;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** The operator's ports and uplinks get a bypass program, which does not make them ours. */
@Privileged
class ForeignDevicesTest {
    private static final String BRIDGE = "weave";
    private static final String TUNNEL = "vxlan id 100 dstport 4789";

    @ParameterizedTest
    @CsvSource({
        "port, tunnel0, " + TUNNEL,
        "port, vxlan-100, " + TUNNEL,
        "uplink, vxlan-100, " + TUNNEL,
        "uplink, vxlan-br, bridge"
    })
    void shouldKeepAForeignDeviceWhenTheDatapathIsRemoved(String role, String name, String kind)
            throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("foreign")) {
            host.ip("link add " + name + " type " + kind);
            leaveDatapath(host, name, role.equals("port"));

            assertEquals(2, host.call(() -> Devices.removeAll(BRIDGE)), "links with a program");

            String links = host.ip("-o link show");
            assertTrue(links.contains(" " + name + ":"), links);
            assertFalse(links.contains(VxlanHost.DEVICE), links);
        }
    }

    /** Without TCX, the port's filter has the name, priority and handle of our device's. */
    @Test
    @InKernelLab
    void shouldFindItsOwnMapsWhenAForeignVxlanPortIsOlder() throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("foreign")) {
            host.ip("link add tunnel0 type " + TUNNEL);
            leaveDatapath(host, "tunnel0", true);

            List<Integer> found = host.call(() -> Devices.mapsLeft(BRIDGE)).orElseThrow();

            host.ip("link del tunnel0");
            assertEquals(host.call(() -> Devices.mapsLeft(BRIDGE)).orElseThrow(), found);
        }
    }

    /** Leaves our VXLAN device in the kernel, and a bypass program on the foreign link. */
    private static void leaveDatapath(NetworkNamespace host, String foreign, boolean isPort)
            throws Exception {
        host.call(() -> {
            try (DatapathMaps maps = DatapathMaps.create();
                    Devices devices =
                            new Devices(BRIDGE, VxlanHost.PORT, maps, new ProgramKeeper())) {
                devices.vxlan(VxlanHost.PORT, VxlanHost.LEFT);
                Link link = devices.require(foreign);
                if (isPort) {
                    devices.ports().attach(link, devices.ports().surroundings());
                } else {
                    devices.prepareSteering();
                    devices.attachUplink(link);
                }
            }
            return null;
        });
    }
}
