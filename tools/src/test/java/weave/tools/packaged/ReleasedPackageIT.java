package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Privileged;
import weave.testkit.Released;
import weave.testkit.Soak;

/**
 * dpkg upgrades the released package, which is beside the distribution in {@code $WEAVED_RELEASED},
 * and downgrades to it. A second host runs the release throughout.
 */
@Privileged
@Soak
@Tag("released")
class ReleasedPackageIT {
    private static final String MAIN = "systemctl show --value -p MainPID weaved";

    private static final String SET_UP =
            """
            dpkg -i /var/tmp/released.deb
            ip netns add host2; ip netns add one; ip netns add two
            ip link add eth0 type veth peer name eth0 netns host2
            ip addr add 192.0.2.1/24 dev eth0; ip link set eth0 up
            ip -n host2 addr add 192.0.2.2/24 dev eth0
            ip -n host2 link set eth0 up; ip -n host2 link set lo up
            weave attach -h one.weave.local one >/tmp/address
            mkdir /var/tmp/host2; cp -a /usr/lib/weaved /var/tmp/host2/
            systemd-run --unit=host2 ip netns exec host2 /var/tmp/host2/weaved/bin/weaved \\
                --name=02:00:5e:00:53:02 --db-prefix=/var/tmp/host2/weave 192.0.2.1
            timeout 90 sh -c 'until ip netns exec host2 weave attach two; do sleep 1; done'
            systemd-run --unit=server ip netns exec one iperf3 -s
            timeout 90 sh -c 'until ip netns exec two iperf3 -c $(cat /tmp/address) -n 1
                do sleep 1; done'
            systemd-run --unit=client -p StandardOutput=file:/tmp/stream \\
                ip netns exec two iperf3 -c $(cat /tmp/address) -R -b 1M -t 0 -f k --forceflush
            """;

    /** Waits for a further interval in which the one connection has carried data. */
    private static final String AWAIT_DATA =
            """
            export seen=$(($(wc -l </tmp/stream) + 2))
            timeout 90 sh -c 'until tail -n +$seen /tmp/stream | grep -E "[1-9][0-9]* Kbits"
                do sleep 1; done'
            systemctl is-active client
            """;

    private static final String STATE = "weave ps; weave dns-lookup one.weave.local";

    @Test
    void shouldKeepAddressesNamesAndConnectionsWhenUpgradedAndDowngraded(@TempDir Path folder)
            throws Exception {
        Path distribution = Released.distribution();
        try (Machine machine = Machine.boot(folder)) {
            Path released = BuiltPackage.find(distribution.resolveSibling("package"));
            machine.copy(released, "/var/tmp/released.deb");
            machine.copy(BuiltPackage.find(), "/var/tmp/current.deb");
            machine.run(SET_UP + AWAIT_DATA);
            String state = machine.run(STATE);

            for (String version : new String[] {"current", "released", "current"}) {
                String before = machine.run(MAIN);
                machine.run("dpkg -i /var/tmp/" + version + ".deb; systemctl is-active weaved");
                assertNotEquals(before, machine.run(MAIN), version);
                machine.run(AWAIT_DATA);
                assertEquals(state, machine.run(STATE), version);
            }
        }
    }
}
