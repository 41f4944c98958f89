package weave.tools.datapath;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;
import weave.tools.datapath.uplink.UplinkMode;
import weave.tools.datapath.uplink.UplinkSettings;
import weave.tools.weaved.Flags;

class UplinkArgumentsTest {
    private static DatapathSettings parse(String flags) {
        return Flags.parse(flags.split(" "))
                .config(new Environment(Map.of(), "host"))
                .of(DatapathOptions.class);
    }

    @Test
    void shouldTakeTheUplinkThatIsWanted() {
        DatapathSettings plain = parse("--datapath=xdp");
        assertEquals(DatapathSettings.Choice.XDP, plain.choice());
        assertEquals(
                Optional.of(
                        new UplinkSettings(
                                Optional.empty(), Optional.empty(), false, 0, 256, false)),
                plain.uplink());
        assertEquals(
                Optional.of(
                        new UplinkSettings(
                                Optional.of("eth0"),
                                Optional.of(UplinkMode.GENERIC),
                                true,
                                2048,
                                512,
                                true)),
                parse(
                                "--datapath=xdp --uplink=eth0 --xdp-mode=generic --xdp-force"
                                        + " --xdp-chunk-size=2048 --xdp-memory=512")
                        .uplink());
        assertTrue(plain.fastdp());
        DatapathSettings sleeveAlone = parse("--datapath=xdp --no-fastdp");
        assertEquals(DatapathSettings.Choice.XDP, sleeveAlone.choice());
        assertFalse(sleeveAlone.fastdp());
    }

    @Test
    void shouldTryOnlyZeroCopyAndOnlyWhatIsNamedWhenAutoChooses() {
        assertEquals(Optional.empty(), parse("--datapath=auto").uplink());
        assertEquals(
                Optional.of(
                        new UplinkSettings(
                                Optional.of("eth0"),
                                Optional.of(UplinkMode.ZERO_COPY),
                                false,
                                0,
                                256,
                                false)),
                parse("--uplink=eth0").uplink());
    }

    @Test
    void shouldKeepTheKernelDatapathWhenVxlanHasAnUplink() {
        DatapathSettings beside = parse("--datapath=vxlan --uplink=eth0");
        assertEquals(DatapathSettings.Choice.VXLAN, beside.choice());
        assertEquals(
                Optional.of(
                        new UplinkSettings(
                                Optional.of("eth0"), Optional.empty(), false, 0, 256, false)),
                beside.uplink());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--uplink=eth0 --datapath=sleeve"
                        + " | --uplink contradicts --datapath=sleeve: requires --datapath=xdp",
                "--xdp-mode=copy                 | --xdp-mode: requires --datapath=xdp",
                "--xdp-force --datapath=vxlan | --xdp-force with --datapath=vxlan requires"
                        + " --uplink",
                "--xdp-memory=512 | --xdp-memory: requires --datapath=xdp",
                "--datapath=xdp --xdp-memory=1G | --xdp-memory: \"1G\": want megabytes from 32 to"
                        + " 16384, like 512",
                "--uplink=eth0 --no-fastdp"
                        + " | --uplink contradicts --no-fastdp: requires --datapath=xdp",
                "--xdp-chunk-size=2048 | --xdp-chunk-size: requires --datapath=xdp",
                "--datapath=xdp --xdp-chunk-size=1024"
                        + " | --xdp-chunk-size: \"1024\": want 2048 or 4096",
                "--datapath=xdp --uplink=a/b"
                        + " | --uplink: \"a/b\": want the name of an interface, like eth0",
                "--datapath=xdp --xdp-mode=fast"
                        + " | --xdp-mode: \"fast\": want zero-copy, copy or generic",
                "--uplink=eth0 --xdp-mode=copy | --xdp-mode=copy: --datapath=auto uses AF_XDP only"
                        + " in zero-copy mode; add --datapath=xdp"
            })
    void shouldSayWhatIsWrong(String flags, String line) {
        UsageException refused = assertThrows(UsageException.class, () -> parse(flags.strip()));
        assertEquals(line.strip(), refused.getMessage());
    }
}
