package weave.core.udp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UdpAddressTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "200.0.0.255",
                "[::]",
                "[::1]",
                "[fd00::]",
                "[::a00:1]",
                "[1:0:0:2::3]",
                "[1::2:0:0:3:4]",
                "[ffff:0:2:3:4:5:6:ffff]"
            })
    void shouldKeepTheAddressWhenConverted(String ip) {
        InetSocketAddress given = new InetSocketAddress(InetAddress.ofLiteral(ip), 65_535);
        UdpAddress address = UdpAddress.of(given);
        MemorySegment memory = Arena.ofAuto().allocate(Sockaddrs.SIZE, Long.BYTES);
        SourceAddress read = new SourceAddress();
        Sockaddrs.write(memory, 0, address);
        Sockaddrs.read(memory, 0, read);

        assertEquals(ip + ":65535", address.toString());
        assertEquals(ip.startsWith("["), address.isIpv6());
        assertEquals(given, read.copy().toSocketAddress());
    }
}
