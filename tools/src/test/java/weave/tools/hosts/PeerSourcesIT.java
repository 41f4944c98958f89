package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Peers from DNS, a file and a command. */
@Privileged
class PeerSourcesIT {
    private static final String OFTEN = "--peers-interval=1s";
    private static final String FAILING = "PeerSourceFailing";

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldMakeOneRingWhenEachHostFirstSeesOnlyItself() throws IOException {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        Path file = write("peers", one.address());
        Path program = write("list", "#!/bin/sh", "echo " + two.address());
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        one.start("--peers-file=" + file, OFTEN, "--ipalloc-init=consensus=2");
        two.start("--peers-command=" + program, OFTEN, "--ipalloc-init=consensus=2");
        for (Host host : List.of(one, two)) {
            host.awaitLog("is this host's own address", Host.SOON);
            host.run(List.of("curl", "-m1", "-XPOST", "http://127.0.0.1:6784/ip/early"));
            assertFalse(host.get("/status/ipam").contains("IPs"));
        }

        write("peers", one.address(), two.address());

        one.awaitConnectedTo(two);
        assertNotEquals(allocate(one), allocate(two));
        assertTrue(one.get("/status/ipam").contains(two.peerName()));
        assertFalse(one.get("/status").contains("RingConflict"));
    }

    @Test
    @Soak
    void shouldKeepGivenAndListedPeersApartWhenEitherChanges() throws IOException {
        Host one = lab.host("one");
        lab.cable(one, lab.host("two"));
        Path file = write("peers", "10.99.0.7", "10.99.0.8");
        String[] flags = {"--peers-file=" + file, OFTEN, "--ipalloc-init=observer", "10.99.0.7"};
        one.start(flags);
        awaitTargets(one, "10.99.0.7", "10.99.0.8");
        write("peers", "10.99.0.9");
        awaitTargets(one, "10.99.0.7", "10.99.0.9");
        one.weave("connect", "--replace", "10.99.0.6").orFail();
        awaitTargets(one, "10.99.0.6", "10.99.0.9");

        Files.delete(file);
        awaitStatus(one, FAILING);
        one.terminate();
        one.start(flags);
        awaitTargets(one, "10.99.0.6", "10.99.0.9");
        one.weave("connect", "10.99.0.5").orFail();

        one.terminate();
        one.start("--resume");
        awaitTargets(one, "10.99.0.5", "10.99.0.6");
    }

    @Test
    void shouldFollowAddressAndSrvRecordsWhenTheNameserverAnswers() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        Host server = lab.host("server");
        lab.network(Lab.ETHERNET_MTU, one, two, server);
        List<String> records = new ArrayList<>();
        List<String> targets = new ArrayList<>(List.of("10.99.0.7", "10.99.0.8", "two.test.:6783"));
        records.add("--host-record=all.test,10.99.0.7");
        records.add("--host-record=all.test,10.99.0.8");
        records.add("--host-record=two.test," + two.address());
        records.add("--srv-host=_weave._tcp.test,two.test,6783");
        // Too many for a datagram.
        for (int port = 7000; port < 7030; port++) {
            records.add("--srv-host=_weave._tcp.test,two.test," + port);
            targets.add("two.test.:" + port);
        }
        try (Nameserver dns = new Nameserver(server, one)) {
            two.start("--ipalloc-init=observer");
            one.start("--peers-dns=all.test", "--peers-srv=_weave._tcp.test", OFTEN, "--observer");
            awaitStatus(one, "--peers-srv=_weave._tcp.test: nameserver");
            awaitStatus(one, "--peers-dns=all.test: the name does not resolve");

            dns.serve(records);
            awaitTargets(one, targets.toArray(String[]::new));
            Await.until("they connect", Host.SOON, () -> two.connectedTo(one));
            Await.until("it clears", Host.SOON, () -> !one.get("/report").contains(FAILING));

            dns.serve(List.of("--host-record=all.test,10.99.0.7"));
            targets.remove("10.99.0.8");
            awaitStatus(one, "NXDomain");
            awaitTargets(one, targets.toArray(String[]::new));
        }
    }

    private Path write(String name, String... lines) throws IOException {
        Path next = Files.write(lab.folder().resolve(name + ".new"), List.of(lines));
        return Files.move(next, lab.folder().resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String allocate(Host host) {
        HttpAnswer answer = host.http("POST", "/ip/" + host.nickname(), "");
        assertEquals(200, answer.code(), answer.body());
        return answer.body();
    }

    private static void awaitStatus(Host host, String text) {
        Await.until(
                () -> text + " in " + host.get("/status"),
                Host.SOON,
                () -> host.get("/report").contains(text));
    }

    private static void awaitTargets(Host host, String... wanted) {
        Await.until(
                () -> List.of(wanted) + " in " + targets(host),
                Host.SOON,
                () -> Set.copyOf(targets(host)).equals(Set.of(wanted)));
    }

    private static List<String> targets(Host host) {
        return host.get("/status/targets").lines().map(line -> line.split(" ", 2)[0]).toList();
    }

    /** dnsmasq on one host, as the only nameserver of another. */
    private static final class Nameserver implements AutoCloseable {
        private final Host server;
        private final Path folder;
        private Process process;

        Nameserver(Host server, Host client) throws IOException {
            this.server = server;
            // ip netns exec puts these files in the place of those in /etc.
            folder = Files.createDirectories(Path.of("/etc/netns", client.namespace().name()));
            Files.writeString(folder.resolve("nsswitch.conf"), "hosts: dns\n");
            Files.writeString(folder.resolve("resolv.conf"), "nameserver " + server.address());
        }

        void serve(List<String> records) {
            stop();
            List<String> command = new ArrayList<>(List.of("dnsmasq", "--no-daemon", "--no-hosts"));
            command.addAll(List.of("--conf-file=/dev/null", "--no-resolv", "--local=/test/"));
            command.addAll(records);
            process = server.start(server.folder().resolve("dnsmasq.log"), command);
        }

        private void stop() {
            if (process != null) {
                process.destroyForcibly().onExit().join();
            }
        }

        @Override
        public void close() throws IOException {
            stop();
            Files.delete(folder.resolve("resolv.conf"));
            Files.delete(folder.resolve("nsswitch.conf"));
            Files.delete(folder);
        }
    }
}
