package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.kernel.link.ArpAnnouncement;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Unchecked;

/** With policy on, a container or guest cannot send from the addresses of others. */
@Privileged
class SourceVerificationIT {
    private static final int PORT = 5000;
    private static final int ARRIVAL_MILLIS = 400;
    private static final String TARGET = "10.32.0.1";
    private static final String VICTIM = "10.32.0.2";
    private static final String INTRUDER = "10.32.0.3";
    private static final String ROUTER = "10.32.0.4";
    private static final String REMOTE = "10.32.0.5";
    private static final String BRIDGE = "10.32.0.6";
    private static final String OWNERLESS = "10.32.0.7";
    private static final String SECOND = "10.32.0.8";
    private static final String TARGET_V6 = "fd00::1";
    private static final String VICTIM_V6 = "fd00::2";

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Box target;

    private void start(String... flags) throws IOException {
        Path file = Files.writeString(one.folder().resolve("policy.yaml"), "# None.\n");
        one.start(
                Stream.concat(Stream.of("--no-dns", "--policy=" + file), Stream.of(flags))
                        .toArray(String[]::new));
    }

    private static Box attach(Host host, Box box, String... addresses) {
        StringBuilder form = new StringBuilder("no-dns=true&container=" + box.name());
        for (String address : addresses) {
            form.append("&address=").append(address).append(address.contains(":") ? "/64" : "/12");
        }
        box.namespace().run("sysctl", "-w", "net.ipv6.conf.default.accept_dad=0").orFail();
        HttpAnswer answer = host.http("POST", "/attach", form.toString());
        assertEquals(200, answer.code(), answer::toString);
        return box;
    }

    private static String mac(Box box) {
        return box.namespace().ip("-br link show ethwe").split("\\s+")[2];
    }

    /** Whether a datagram from this source reaches the target, which no policy isolates. */
    private boolean arrives(Box from, String device, String source) throws Exception {
        from.namespace()
                .ip("neigh replace " + TARGET + " lladdr " + mac(target) + " dev " + device);
        InetSocketAddress to = new InetSocketAddress(TARGET, PORT);
        try (DatagramSocket server = target.namespace().call(() -> new DatagramSocket(to));
                DatagramSocket client =
                        from.namespace()
                                .call(() -> new DatagramSocket(new InetSocketAddress(source, 0)))) {
            server.setSoTimeout(ARRIVAL_MILLIS);
            client.send(new DatagramPacket(new byte[1], 1, to));
            server.receive(new DatagramPacket(new byte[1], 1));
            return true;
        } catch (SocketTimeoutException dropped) {
            return false;
        }
    }

    private boolean forgesIp(Box from, String address) throws Exception {
        from.namespace().ip("addr replace " + address + "/32 dev ethwe");
        try {
            return arrives(from, "ethwe", address);
        } finally {
            from.namespace().ip("addr del " + address + "/32 dev ethwe");
        }
    }

    private boolean forgesMac(Box from, String own, String mac) throws Exception {
        String before = mac(from);
        from.namespace().ip("link set ethwe address " + mac);
        try {
            return arrives(from, "ethwe", own);
        } finally {
            from.namespace().ip("link set ethwe address " + before);
        }
    }

    /** The datagram that follows the announcement shows that it has been processed. */
    private boolean forgesArp(Box from, String own, String address) throws Exception {
        expectAnnouncement(address);
        announce(from.namespace(), "ethwe", address);
        assertTrue(arrives(from, "ethwe", own));
        return resolvesTo(address, from);
    }

    private static void announce(NetworkNamespace from, String link, String address)
            throws Exception {
        from.call(() -> {
            try (Links links = new Links()) {
                Link sender = links.byName(link).orElseThrow();
                try {
                    ArpAnnouncement.send(sender, Inet4Address.ofLiteral(address));
                } catch (LinuxException refused) {
                    // Only a drop at the bridge device is reported to the sender.
                    if (sender.kind().equals("veth") || refused.errno() != Errno.ENOBUFS) {
                        throw refused;
                    }
                }
            }
            return null;
        });
    }

    /** Gratuitous ARP only updates existing entries. */
    private void expectAnnouncement(String address) {
        target.namespace()
                .ip("neigh replace " + address + " lladdr 02:00:00:00:00:99 nud stale dev ethwe");
    }

    /** Answers the target's neighbour solicitation in place of the victim, which is silent. */
    private boolean forgesNdp(Box from) {
        from.namespace().ip("addr add " + VICTIM_V6 + "/64 dev ethwe nodad");
        target.namespace().ip("-6 neigh flush dev ethwe");
        target.reaches(VICTIM_V6);
        from.namespace().ip("addr del " + VICTIM_V6 + "/64 dev ethwe");
        return resolvesTo(VICTIM_V6, from);
    }

    private boolean resolvesTo(String address, Box owner) {
        String family = InetAddress.ofLiteral(address) instanceof Inet4Address ? "-4" : "-6";
        return target.namespace().ip(family + " neigh show " + address).contains(mac(owner));
    }

    private List<Boolean> forgeries(Box from, String own, Box victim, Box remote) throws Exception {
        List<Boolean> results = new ArrayList<>();
        for (String address : List.of(VICTIM, REMOTE, BRIDGE)) {
            results.add(forgesIp(from, address));
            results.add(forgesArp(from, own, address));
        }
        results.add(forgesNdp(from));
        for (String mac : List.of(mac(victim), mac(remote))) {
            results.add(forgesMac(from, own, mac));
        }
        return results;
    }

    @Test
    void shouldDropKnownOwnersSourcesWhenTheSenderIsNotExempt() throws Exception {
        one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        Box router = new Box(lab, "router");
        String[] flags = {"--source-exempt=" + router.name(), "--peers=" + two.address()};
        two.start("--no-dns");
        start(flags);
        one.awaitConnectedTo(two);
        one.weave("expose", "--without-masquerade", BRIDGE + "/12").orFail();
        Box remote = attach(two, new Box(lab, "remote"), REMOTE);
        target = attach(one, new Box(lab, "target"), TARGET, TARGET_V6);
        Box victim = attach(one, new Box(lab, "victim"), VICTIM, VICTIM_V6);
        Box intruder = attach(one, new Box(lab, "intruder"), INTRUDER);
        attach(one, router, ROUTER);
        victim.awaitReaches(TARGET_V6);
        victim.namespace().ip("addr del " + VICTIM_V6 + "/64 dev ethwe");
        for (Box box : List.of(intruder, router)) {
            box.namespace().run("sysctl", "-w", "net.ipv6.conf.ethwe.disable_ipv6=0").orFail();
        }
        awaitDropped(intruder, REMOTE);
        awaitDropped(intruder, BRIDGE);

        List<Boolean> forged = forgeries(intruder, INTRUDER, victim, remote);
        assertFalse(forged.contains(true), forged::toString);
        List<Boolean> routed = forgeries(router, ROUTER, victim, remote);
        assertFalse(routed.contains(false), routed::toString);
        assertTrue(forgesIp(intruder, OWNERLESS));
        assertTrue(one.get("/status").contains("ForeignSourcesAllowed"));
        Await.until(
                () -> "the drops are reported: " + one.get("/policy"),
                Host.SOON,
                () -> one.get("/status").contains("SourceSpoofed"));
        assertTrue(one.get("/metrics").contains("\nweave_policy_spoofed_packets_total "));

        // A starting daemon reads the addresses from inside the containers.
        intruder.namespace().ip("addr add " + VICTIM + "/12 dev ethwe");
        one.kill();
        assertFalse(arrives(intruder, "ethwe", VICTIM));
        start(flags);
        awaitListed(intruder.name() + " (" + INTRUDER + ")");
        assertFalse(arrives(intruder, "ethwe", VICTIM));
        assertTrue(arrives(victim, "ethwe", VICTIM));
    }

    @Test
    void shouldDropKnownOwnersSourcesWhenAGuestOfTheBridgeSendsThem() throws Exception {
        one = lab.host("one");
        start("--strict-sources");
        one.weave("expose", "--without-masquerade", BRIDGE + "/12").orFail();
        target = attach(one, new Box(lab, "target"), TARGET, TARGET_V6);
        Box victim = attach(one, new Box(lab, "victim"), VICTIM, VICTIM_V6);
        victim.awaitReaches(TARGET_V6);
        victim.namespace().ip("addr del " + VICTIM_V6 + "/64 dev ethwe");
        Box guest = new Box(lab, "guest");
        one.namespace()
                .ip("link add link weave name ethwe netns " + guest.name() + " type macvlan");
        guest.namespace().ip("addr add " + OWNERLESS + "/12 dev ethwe");
        guest.namespace().ip("link set ethwe up");
        guest.awaitReaches(TARGET);
        awaitDropped(guest, BRIDGE);

        for (String address : List.of(VICTIM, BRIDGE)) {
            assertFalse(forgesIp(guest, address), address);
            assertFalse(forgesArp(guest, OWNERLESS, address), address);
        }
        assertFalse(forgesNdp(guest));
        assertFalse(forgesMac(guest, OWNERLESS, mac(victim)));
        assertTrue(forgesIp(guest, SECOND));
        Await.until(
                () -> "the guest is reported: " + one.get("/status"),
                Host.SOON,
                () -> one.get("/status").contains("a macvlan guest of the bridge"));
        // A container's frames carry this priority, and are not verified at the bridge device.
        String rule =
                "add table netdev t; add chain netdev t c { type filter hook egress device ethwe"
                        + " priority 0; }; add rule netdev t c meta priority set ";
        guest.namespace().run("nft", rule + Integer.toHexString(containerTag()) + ":0").orFail();
        assertFalse(forgesArp(guest, OWNERLESS, VICTIM));
        one.kill();
        assertFalse(forgesIp(guest, VICTIM));
        assertTrue(arrives(guest, "ethwe", OWNERLESS));
    }

    @Test
    void shouldDropKnownOwnersSourcesWhenAGuestsPortIsNotExempt() throws Exception {
        one = lab.host("one");
        start("--strict-sources");
        one.weave("expose", "--without-masquerade", BRIDGE + "/12").orFail();
        target = attach(one, new Box(lab, "target"), TARGET, TARGET_V6);
        Box victim = attach(one, new Box(lab, "victim"), VICTIM, VICTIM_V6);
        victim.awaitReaches(TARGET_V6);
        victim.namespace().ip("addr del " + VICTIM_V6 + "/64 dev ethwe");
        Box guest = GuestPortIT.guestAt(lab, one, "vnet0");
        guest.namespace().ip("addr add " + OWNERLESS + "/12 dev ethwe");
        guest.awaitReaches(TARGET);
        awaitDropped(guest, BRIDGE);

        for (String address : List.of(VICTIM, BRIDGE)) {
            assertFalse(forgesIp(guest, address), address);
            assertFalse(forgesArp(guest, OWNERLESS, address), address);
        }
        assertFalse(forgesNdp(guest));
        assertTrue(forgesIp(guest, SECOND));
        String remedy = "--source-exempt=port:vnet0";
        Await.until(
                () -> "the port is reported: " + one.weave("check"),
                Host.SOON,
                () -> one.weave("check").stdout().contains(remedy));

        for (String flag :
                List.of(remedy, "--source-exempt=default/vnet0", "--source-exempt=vn*")) {
            one.terminate();
            start(flag);
            boolean isExempt = !flag.contains("/");
            GuestPortIT.awaitGuestProgram(one, "vnet0", !isExempt);
            assertEquals(isExempt, forgesIp(guest, VICTIM), flag);
        }
    }

    /** These enter by the bridge device as a guest's frames do, and have sources with an owner. */
    @Test
    void shouldPassOwnedSourcesWhenTheHostRoutesOrAnnouncesThem() throws Exception {
        one = lab.host("one");
        start();
        one.weave("expose", "--without-masquerade", BRIDGE + "/12").orFail();
        target = attach(one, new Box(lab, "target"), TARGET);
        Box routed = attach(one, new Box(lab, "routed"), VICTIM);
        NetworkNamespace host = one.namespace();
        host.run("sysctl", "-w", "net.ipv4.ip_forward=1").orFail();
        routed.namespace().run("sysctl", "-w", "net.ipv4.conf.ethwe.accept_redirects=0").orFail();
        routed.namespace().ip("route add " + TARGET + " via " + BRIDGE);
        routed.awaitReaches(TARGET);

        // As keepalived does with use_vmac.
        host.ip("link add link weave name vrrp type macvlan");
        host.ip("addr add " + SECOND + "/32 dev vrrp");
        host.ip("link set vrrp up");
        awaitDropped(routed, SECOND);
        for (String link : List.of("weave", "vrrp")) {
            String address = link.equals("weave") ? BRIDGE : SECOND;
            String mac = new RawLink(host, link).mac();
            expectAnnouncement(address);
            Await.until(
                    "the announcement on " + link,
                    Host.SOON,
                    () ->
                            passes(() -> {
                                announce(host, link, address);
                                String entry = target.namespace().ip("neigh show " + address);
                                return entry.replace(":", "").contains(mac);
                            }));
        }
    }

    /** It is derived from the id of the connection table. */
    private int containerTag() {
        AttachedProgram attached =
                AttachedProgram.list(one).stream()
                        .filter(program -> program.name().equals("weave_policy_o"))
                        .findFirst()
                        .orElseThrow();
        try (BpfProgram program = BpfProgram.ofId(attached.id())) {
            for (int id : program.description().mapIds()) {
                try (BpfMap map = BpfMap.ofId(id)) {
                    if (map.description().name().equals("wp_connections")) {
                        return 0x8000 | (id & 0x7FFF);
                    }
                }
            }
        }
        throw new AssertionError("no connection table");
    }

    private void awaitDropped(Box from, String source) {
        Await.until(
                source + " has an owner", Host.SOON, () -> !passes(() -> forgesIp(from, source)));
    }

    private void awaitListed(String text) {
        Await.until(
                () -> text + " in " + one.get("/policy"),
                Host.SOON,
                () -> one.get("/policy").contains(text));
    }

    private static boolean passes(Callable<Boolean> probe) {
        return Unchecked.call(probe);
    }

    @Test
    void shouldPassOnlyAssignedSourcesWhenStrict() throws Exception {
        one = lab.host("one");
        start("--strict-sources");
        target = attach(one, new Box(lab, "target"), TARGET);
        Box box = attach(one, new Box(lab, "box"), INTRUDER);
        assertTrue(arrives(box, "ethwe", INTRUDER));
        assertFalse(forgesIp(box, OWNERLESS));
        assertFalse(forgesArp(box, INTRUDER, OWNERLESS));
        assertFalse(forgesMac(box, INTRUDER, "02:00:00:00:00:42"));
        assertFalse(one.get("/status").contains("ForeignSourcesAllowed"));

        expectAnnouncement(SECOND);
        attach(one, box, SECOND);
        assertTrue(arrives(box, "ethwe", SECOND));
        assertTrue(resolvesTo(SECOND, box), "the second address was not announced");
        assertEquals(200, one.http("POST", "/detach", "container=" + box.name()).code());
        expectAnnouncement(SECOND);
        Box successor = attach(one, new Box(lab, "successor"), SECOND);
        assertTrue(arrives(successor, "ethwe", SECOND));
        assertTrue(resolvesTo(SECOND, successor), "the reused address was not announced");

        // As the chained plugin tuning does it.
        Box pod = new Box(lab, "pod");
        new CniRuntime(one).addPod(pod, "shop/pod", Optional.of(VICTIM)).orFail();
        pod.namespace().ip("link set eth0 address 02:00:00:00:00:43");
        Await.until(
                "the new MAC passes", Host.SOON, () -> passes(() -> arrives(pod, "eth0", VICTIM)));
        one.terminate();
        start("--strict-sources");
        awaitListed("shop/pod (" + VICTIM + ")");
        assertTrue(arrives(pod, "eth0", VICTIM));

        one.terminate();
        one.start("--no-dns", "--strict-sources");
        assertTrue(forgesIp(successor, VICTIM), "sources are verified without policy");
    }
}
