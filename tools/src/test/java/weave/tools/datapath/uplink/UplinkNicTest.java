package weave.tools.datapath.uplink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.xdp.port.XdpNic;

/** No emulated NIC has the driver ena or gve, so a veth bears their names. */
@Privileged
class UplinkNicTest {
    @ParameterizedTest
    @CsvSource({"ena, 8, eth0 combined 4", "gve, 8, eth0 rx 4 tx 4", "ena, 4, ''", "igb, 8, ''"})
    void shouldAdviseHalfOfTheChannelsWhenTheDriverNeedsTheRest(
            String driver, int queues, String command) throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("nic")) {
            host.ip("link add eth0 numrxqueues 8 numtxqueues 8 type veth peer name wire");
            Optional<String> advice =
                    host.call(() -> {
                        try (Links links = new Links()) {
                            Link link = links.byName("eth0").orElseThrow();
                            XdpNic xdp = new XdpNic("eth0", link.index(), queues, 128, 0);
                            UplinkNic nic = new UplinkNic(link, xdp, true, true, false, driver);
                            assertFalse(nic.completesChecksums(UplinkMode.ZERO_COPY));
                            return nic.channelAdvice();
                        }
                    });
            assertEquals(command, advice.orElse("").replaceFirst(".*ethtool -L ", ""));
        }
    }
}
