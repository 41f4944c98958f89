package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Soak;

/** The DNS server beside the host's other resolvers, and {@code weave attach --resolv-conf}. */
class DnsBridgesIT {
    private static final String BRIDGES = "--dns-listen-address=bridges";

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldFollowTheBridgesWhenAddressesComeAndGo() {
        Host host = lab.host("follower").start(BRIDGES);
        host.weave("dns-add", "10.32.9.9", "-h", "db.weave.local").orFail();
        assertEquals(Set.of(), listening(host));
        assertEquals("10.32.9.9\n", host.weave("dns-lookup", "db").orFail());
        assertTrue(host.weave("dns-args").stderr().contains("run weave expose"));
        assertEquals(409, host.http("GET", "/dns-gateway", "").code());

        String exposed = host.weave("expose").orFail().strip();
        assertEquals(Set.of(exposed + ":53"), listening(host), "when expose returns");
        assertEquals(exposed, host.get("/dns-gateway"));

        host.namespace().ip("link add docker0 up type bridge");
        host.namespace().ip("addr add 172.17.0.1/16 dev docker0");
        host.namespace().ip("addr add fd00:d::1/64 dev docker0 nodad");
        awaitListening(host, exposed + ":53", "172.17.0.1:53", "[fd00:d::1]:53");
        assertEquals(
                "--dns=172.17.0.1 --dns-search=weave.local.\n", host.weave("dns-args").orFail());
        for (String server : List.of(exposed, "172.17.0.1", "fd00:d::1")) {
            assertAnswers(host.namespace(), server);
        }

        host.namespace().ip("link del docker0");
        host.weave("hide").orFail();
        awaitListening(host);
        assertEquals("10.32.9.9\n", host.weave("dns-lookup", "db").orFail());
        host.terminate();
    }

    @Soak
    @Test
    void shouldFallBackAndKeepItsSocketsInAHandoverWhenAStubResolverIsFirst() throws Exception {
        Host host = lab.host("stub");
        Path resolvConf = host.folder().resolve("resolv.conf");
        Files.writeString(resolvConf, "nameserver 10.32.0.77\nnameserver 127.0.0.53\n");
        String[] flags = {"--handover", "--resolv-conf=" + resolvConf};
        Process stub = dnsmasq(host, "127.0.0.53");
        try {
            host.start(flags);
            host.weave("expose", "10.32.0.77/12").orFail();
            host.weave("dns-add", "10.32.9.9", "-h", "db.weave.local").orFail();
            assertAnswers(host.namespace(), "10.32.0.77");
            assertEquals(
                    List.of("192.0.2.9"),
                    Dig.at(host.namespace(), "10.32.0.77", "+short", "outside.test"));
            assertTrue(host.weave("status").stdout().contains("Upstream: 127.0.0.53\n"));

            List<String> before = socketInodes(host);
            host.handOver(flags);
            assertAnswers(host.namespace(), "10.32.0.77");
            assertEquals(before, socketInodes(host));
            host.weave("hide").orFail();
            awaitListening(host, "127.0.0.53:53");
            assertEquals("10.32.9.9\n", host.weave("dns-lookup", "db").orFail());
            host.terminate();
        } finally {
            stub.destroyForcibly().waitFor();
        }
    }

    @Soak
    @Test
    void shouldReportAndRetryWhenAnotherResolverHasTheAddress() throws Exception {
        Host host = lab.host("late");
        host.namespace().ip("link add docker0 up type bridge");
        host.namespace().ip("addr add 172.17.0.1/16 dev docker0");
        Process other = dnsmasq(host, "172.17.0.1");
        try {
            host.start(BRIDGES);
            String failure = "cannot listen for DNS on 172.17.0.1:53: address already in use";
            assertTrue(host.weave("status").stdout().contains(failure));
            assertTrue(host.weave("dns-args").stderr().contains(failure));
        } finally {
            other.destroyForcibly().waitFor();
        }
        Await.until(
                "the retry", Host.SOON, () -> !host.weave("status").stdout().contains("in use"));
        assertEquals(Set.of("172.17.0.1:53"), listening(host));
        host.terminate();
    }

    @Test
    void shouldListenOnTheUplinkButNotForGuestsWhenClientsAreAllowed() {
        Host host = lab.host("server");
        Host client = lab.host("client");
        lab.cable(host, client);
        host.namespace().ip("link add virbr0 up type bridge");
        host.namespace().ip("addr add 192.168.122.1/24 dev virbr0");
        host.start(BRIDGES, "--dns-allow=0.0.0.0/0");
        host.weave("dns-add", "10.32.9.9", "-h", "db.weave.local").orFail();
        assertAnswers(client.namespace(), host.address());
        assertEquals(Set.of(host.address() + ":53"), listening(host));
        host.terminate();
    }

    @Test
    void shouldResolveInANamespaceWhenAttachedWithResolvConf() throws IOException {
        Host host = lab.host("quick").start(BRIDGES);
        Path etc = etc(host);
        Box box = new Box(lab, "box");
        Box apart = new Box(lab, "apart");
        Path folder = etc.resolve("netns").resolve(box.name());

        String address = attach(host, "-h", "box.weave.local", box.name()).orFail().strip();
        assertEquals(address, resolve(host, box, "box"));
        assertTrue(
                Files.readString(folder.resolve("nsswitch.conf")).contains("hosts: files dns\n"));
        attach(host, "net:10.40.0.0/24", apart.name()).orFail();
        assertEquals(address, resolve(host, apart, "box.weave.local"));

        String foreign = attach(host, "192.168.7.2/24", apart.name()).stderr();
        assertTrue(foreign.contains("run weave expose <address>/24"), foreign);
        inEtc(host, Host.WEAVE, "detach", "192.168.7.2", apart.name()).orFail();
        assertEquals(address, resolve(host, apart, "box.weave.local"), "one address is left");
        inEtc(host, Host.WEAVE, "detach", address, box.name()).orFail();
        assertFalse(Files.exists(folder));

        var unnamed = host.weave("attach", "--resolv-conf", "no-such-namespace");
        assertEquals(1, unnamed.exit());
        assertTrue(unnamed.stderr().contains("docker run $(weave dns-args)"), unnamed.stderr());
        host.terminate();
    }

    @Test
    void shouldWarnOrRestoreTheFilesWhenTheNameServersAddressIsRemoved() throws IOException {
        Host host = lab.host("leaving").start(BRIDGES);
        Path netns = etc(host).resolve("netns");
        Box box = new Box(lab, "box");
        String address = attach(host, "-h", "box.weave.local", box.name()).orFail().strip();
        // As if another daemon served it.
        Path foreign = Files.createDirectory(netns.resolve("foreign")).resolve("resolv.conf");
        String settings =
                Files.readString(netns.resolve(box.name()).resolve("resolv.conf"))
                        .replaceAll("nameserver .*", "nameserver 203.0.113.53");
        Files.writeString(foreign, settings);
        host.weave("expose", "10.2.0.9/16").orFail();

        assertEquals("", inEtc(host, Host.WEAVE, "hide", "10.2.0.9").stderr());
        assertEquals(
                "weave: warning: "
                        + box.name()
                        + " has no name server now; run weave attach --resolv-conf "
                        + box.name()
                        + "\n",
                inEtc(host, Host.WEAVE, "hide").stderr());
        attach(host, box.name()).orFail();
        assertEquals(address, resolve(host, box, "box"));

        inEtc(host, Host.WEAVE, "reset").orFail();
        assertFalse(Files.exists(netns.resolve(box.name())));
        assertEquals(settings, Files.readString(foreign));
    }

    @Soak
    @Test
    void shouldRouteToTheServerWhenItListensOnAnotherAddress() throws IOException {
        Host host = lab.host("launched");
        host.namespace().ip("link add docker0 up type bridge");
        host.namespace().ip("addr add 172.17.0.1/16 dev docker0");
        host.start("--dns-listen-address=172.17.0.1:53");
        etc(host);
        Box box = new Box(lab, "routed");
        String address = attach(host, "-h", "box.weave.local", box.name()).orFail().strip();
        assertEquals(address, resolve(host, box, "box.weave.local"));
        host.terminate();
    }

    /** A private /etc, with the link and the NSS module of a host with systemd-resolved. */
    private static Path etc(Host host) throws IOException {
        Path etc = Files.createDirectory(host.folder().resolve("etc"));
        String copy = "cd /etc; cp -a alternatives ld.so.cache passwd group java* $0 || true";
        host.namespace().run("sh", "-c", copy, etc.toString()).orFail();
        Path stub = host.folder().resolve("stub-resolv.conf");
        Files.createSymbolicLink(
                etc.resolve("resolv.conf"), Files.writeString(stub, "nameserver 127.0.0.53\n"));
        Files.writeString(
                etc.resolve("nsswitch.conf"),
                "passwd: files\nhosts: files resolve [!UNAVAIL=return] dns\n");
        return etc;
    }

    private static NetworkNamespace.Result inEtc(Host host, String... command) {
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "unshare",
                                "-m",
                                "sh",
                                "-c",
                                "mount --bind \"$0\" /etc && exec \"$@\""));
        all.add(host.folder().resolve("etc").toString());
        all.addAll(List.of(command));
        return host.namespace().run(all.toArray(String[]::new));
    }

    private static NetworkNamespace.Result attach(Host host, String... arguments) {
        List<String> command = new ArrayList<>(List.of(Host.WEAVE, "attach", "--resolv-conf"));
        command.addAll(List.of(arguments));
        return inEtc(host, command.toArray(String[]::new));
    }

    private static String resolve(Host host, Box box, String name) {
        return inEtc(host, "ip", "netns", "exec", box.name(), "getent", "hosts", name)
                .orFail()
                .split("\\s")[0];
    }

    private static Process dnsmasq(Host host, String address) {
        String command =
                "dnsmasq -k -C /dev/null --pid-file= --no-resolv --no-hosts --bind-interfaces"
                        + " --host-record=outside.test,192.0.2.9 --listen-address="
                        + address;
        Process started =
                host.namespace().start(host.folder().resolve("dnsmasq.log"), command.split(" "));
        awaitListening(host, address + ":53");
        return started;
    }

    private static void assertAnswers(NetworkNamespace from, String server) {
        for (String transport : List.of("+notcp", "+tcp")) {
            assertEquals(
                    List.of("10.32.9.9"), Dig.at(from, server, "+short", transport, "db"), server);
        }
    }

    private static void awaitListening(Host host, String... addresses) {
        Await.until(
                () -> "listening on " + List.of(addresses) + ": " + listening(host),
                Host.SOON,
                () -> listening(host).equals(Set.of(addresses)));
    }

    private static Set<String> listening(Host host) {
        return sockets(host).stream()
                .map(line -> line.split("\\s+")[4])
                .collect(Collectors.toSet());
    }

    private static List<String> socketInodes(Host host) {
        return sockets(host).stream()
                .map(line -> line.replaceFirst(".*(ino:\\d+).*", "$1"))
                .sorted()
                .toList();
    }

    private static List<String> sockets(Host host) {
        return host.namespace().run("ss", "-Hlntue", "sport = 53").orFail().lines().toList();
    }
}
