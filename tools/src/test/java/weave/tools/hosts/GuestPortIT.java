package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/**
 * Which ports of the bridge verify their guests' sources, and that those guests keep working.
 * {@link BoundaryIT} and {@link SourceVerificationIT} forge the sources.
 */
@Privileged
class GuestPortIT {
    private static final String GUEST_MAC = "52:54:00:00:00:01";
    private static final String BRIDGE = "10.32.1.1";
    private static final String OWNERLESS = "10.32.2.2";

    @RegisterExtension final Lab lab = Lab.vxlan();

    private static void startWithPolicy(Host host, String... flags) throws IOException {
        Path file = Files.writeString(host.folder().resolve("policy.yaml"), "# None.\n");
        Stream<String> policy = Stream.of("--no-dns", "--strict-sources", "--policy=" + file);
        host.start(Stream.concat(policy, Stream.of(flags)).toArray(String[]::new));
    }

    /** A guest with an IP stack behind a port that leads to no other namespace, as a VM's TAP. */
    static Box guestAt(Lab lab, Host host, String port) {
        Box guest = new Box(lab, "guest");
        NetworkNamespace namespace = host.namespace();
        namespace.ip("link add %sp arp off type veth peer name %1$s".formatted(port));
        namespace.ip("link set %sp addrgenmode none up".formatted(port));
        namespace.ip(
                "link add link %sp name ethwe address %s netns %s type macvlan"
                        .formatted(port, GUEST_MAC, guest.name()));
        namespace.ip("link set " + port + " master weave up");
        guest.namespace().ip("link set ethwe up");
        return guest;
    }

    static void awaitGuestProgram(Host host, String port, boolean isAttached) {
        awaitProgram(host, port + " INGRESS weave_policy_g", isAttached);
    }

    private static void awaitProgram(Host host, String label, boolean isAttached) {
        Await.until(
                label + (isAttached ? " is attached" : " is gone"),
                Host.SOON,
                () ->
                        isAttached
                                == AttachedProgram.list(host).stream()
                                        .anyMatch(one -> one.label().equals(label)));
    }

    @Test
    void shouldStopVerifyingAPortWhenItLeavesTheBridgeOrPolicyEnds() throws Exception {
        Host one = lab.host("one");
        startWithPolicy(one);
        List<String> ports = List.of("vnet0", "vnet1", "vnet2");
        for (String port : ports) {
            one.namespace().ip("tuntap add " + port + " mode tap");
            one.namespace().ip("link set " + port + " master weave up");
        }
        ports.forEach(port -> awaitGuestProgram(one, port, true));

        one.namespace().ip("link set vnet0 nomaster");
        awaitGuestProgram(one, "vnet0", false);
        one.terminate();
        one.namespace().ip("link set vnet1 nomaster");
        one.start("--no-dns");

        ports.forEach(port -> awaitGuestProgram(one, port, false));
    }

    @Test
    void shouldKeepAnUnknownGuestWorkingWhenItUsesDhcpFiltersAndMigrates() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        startWithPolicy(one);
        startWithPolicy(two, "--peers=" + one.address());
        Container target = lab.attached(one);
        one.weave("expose", "--without-masquerade", BRIDGE + "/12").orFail();
        Box guest = guestAt(lab, one, "vnet0");
        awaitGuestProgram(one, "vnet0", true);
        String server =
                "dnsmasq -k -C /dev/null --pid-file= --port=0 --leasefile-ro --no-ping"
                        + " --interface=weave --dhcp-range=%s,%1$s,255.240.0.0"
                                .formatted(OWNERLESS);
        Process dhcp = one.namespace().start(one.folder().resolve("dhcp.log"), server.split(" "));
        try {
            NetworkNamespace.Result lease =
                    guest.namespace()
                            .run("busybox udhcpc -i ethwe -fnq -t 20 -T 1 -s /bin/true".split(" "));
            assertTrue(lease.stderr().contains("lease of " + OWNERLESS), lease::toString);
        } finally {
            dhcp.destroy();
        }
        guest.namespace().ip("addr add " + OWNERLESS + "/12 dev ethwe");
        guest.awaitReaches(target.ip());

        String drop =
                "tc qdisc add dev vnet0 ingress;"
                        + " tc filter add dev vnet0 parent ffff: bpf da bytecode '1,6 0 0 2,'";
        one.namespace().run("sh", "-ec", drop).orFail();
        Await.until("the operator's filter drops", Host.SOON, () -> !guest.reaches(target.ip()));

        one.namespace().ip("link del vnet0");
        Box migrated = guestAt(lab, two, "vnet0");
        awaitGuestProgram(two, "vnet0", true);
        migrated.namespace().ip("addr add " + OWNERLESS + "/12 dev ethwe");
        migrated.awaitReaches(target.ip());
        Box.awaitReaches(target.namespace(), OWNERLESS, Host.SOON);
    }

    @Test
    void shouldVerifyAnUnidentifiedVethWhenPolicyIsTurnedOn() throws Exception {
        Host one = lab.host("one");
        one.start("--no-dns");
        lab.attached(one);
        one.terminate();
        DatagramSocket holder;
        try (NetworkNamespace hidden = NetworkNamespace.create("hidden")) {
            NetworkNamespace.join(one.namespace(), "vnet0", hidden, "eth0");
            holder = hidden.call(DatagramSocket::new);
        }
        // Only that socket keeps the namespace, so the daemon cannot enter it.
        try (holder) {
            one.namespace().ip("link set vnet0 master weave");
            one.start("--no-dns");
            awaitProgram(one, "vnet0 INGRESS weave_policy_o", true);
            one.terminate();

            startWithPolicy(one);

            awaitGuestProgram(one, "vnet0", true);
            awaitProgram(one, "vnet0 INGRESS weave_policy_o", false);
        }
    }

    /** Such a port names a peer namespace, as a container's veth does. */
    @Test
    void shouldDeliverToAGuestWhenItsPortsLowerDeviceIsInAnotherNamespace() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        startWithPolicy(one);
        two.start("--no-dns", "--peers=" + one.address());
        Container remote = lab.attached(two);
        NetworkNamespace lan = lab.namespace("lan");
        NetworkNamespace guest = lab.namespace("guest");
        NetworkNamespace.join(lan, "eth0", guest, "eth0");
        guest.ip("addr add " + OWNERLESS + "/12 dev eth0");
        lan.ip(
                "link add link eth0 name vnet0 netns %s type macvlan mode passthru"
                        .formatted(one.namespace().name()));
        one.namespace().ip("link set vnet0 master weave up");
        awaitGuestProgram(one, "vnet0", true);
        one.awaitCarriedBy("fastdp", two);

        // The first replies still cross the bridge.
        Await.until(
                "a series of echoes is answered",
                Host.SOON,
                () ->
                        guest.run("ping", "-nqc20", "-i0.05", "-W1", remote.ip())
                                .stdout()
                                .contains(" 20 received"));
    }
}
