package weave.tools.cli.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.tools.cli.check.CheckLine.Level;
import weave.tools.cli.client.WeaveClient;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.report.Report;
import weave.tools.daemon.report.Samples;
import weave.tools.daemon.report.ServedReport;
import weave.tools.daemon.report.ServiceReport;
import weave.tools.support.http.HttpAddress;
import weave.tools.workload.HostReport;

class ChecksTest {
    @TempDir private Path root;
    private String forwardRules = "-P FORWARD DROP\n";

    @Test
    void shouldTellWhatTheKernelLacks() throws IOException {
        KernelChecks checks = new KernelChecks(root, "weave", () -> forwardRules);
        assertEquals(Level.FAIL, checks.tun().level());
        assertEquals(Level.OK, checks.bridgeFilter().level());
        write("proc/sys/net/bridge/bridge-nf-call-iptables", "1");
        assertEquals(Level.WARN, checks.bridgeFilter().level());
        forwardRules += "-A FORWARD -i docker0 -o docker0 -j ACCEPT\n";
        assertEquals(Level.WARN, checks.bridgeFilter().level());
        forwardRules += "-A FORWARD -i weave -o weave -j ACCEPT\n";
        assertEquals(Level.OK, checks.bridgeFilter().level());
        forwardRules = "";
        assertEquals(Level.OK, checks.bridgeFilter().level(), "no iptables");
        forwardRules = "-P FORWARD ACCEPT\n";
        assertEquals(Level.OK, checks.bridgeFilter().level(), "no rule");
        forwardRules = "-P FORWARD DROP\n-A FORWARD -i weave -o weave -j ACCEPT\n";
        KernelChecks ofAnother = new KernelChecks(root, "weave1", () -> forwardRules);
        assertEquals(Level.WARN, ofAnother.bridgeFilter().level());
        write("dev/net/tun", "");
        assertEquals(Level.OK, checks.tun().level());
    }

    @Test
    void shouldGoByTheOffloadsWhenTheVersionSuggestsOthers() throws IOException {
        KernelChecks checks = new KernelChecks(root, "weave", () -> forwardRules);
        write("proc/sys/kernel/osrelease", "4.18.0-553.el8_10.x86_64");
        CheckLine backported = checks.release(new UdpOffloads(true, Optional.of(true)));
        assertEquals(CheckLine.ok("kernel", "4.18.0-553.el8_10.x86_64"), backported);
        assertEquals(backported, checks.release(new UdpOffloads(true, Optional.empty())));
        write("proc/sys/kernel/osrelease", "6.12.0");
        UdpOffloads onlyGro = new UdpOffloads(true, Optional.of(false));
        assertTrue(checks.release(onlyGro).text().contains("from 6.2 on"));
        assertEquals(Level.WARN, checks.release(new UdpOffloads(false, Optional.empty())).level());
    }

    @Test
    void shouldNameThePackageWhenAKubernetesNodeLacksBrNetfilter() throws IOException {
        KernelChecks checks = new KernelChecks(root, "weave", () -> forwardRules);
        Files.createDirectories(root.resolve("var/lib/kubelet"));
        assertEquals(Level.WARN, checks.bridgeFilter().level());
        assertTrue(checks.bridgeFilter().line().contains("kernel-modules-extra"));
    }

    @Test
    void shouldLeaveOnWhatServicesOfKubernetesNeed() throws IOException {
        KernelChecks checks = new KernelChecks(root, "weave", () -> forwardRules);
        write("proc/sys/net/bridge/bridge-nf-call-iptables", "1");
        assertTrue(checks.bridgeFilter().toString().contains("bridge-nf-call-iptables=0"));
        forwardRules += "-A FORWARD -m conntrack --ctstate NEW -j KUBE-SERVICES\n";
        assertEquals(Level.WARN, checks.bridgeFilter().level());
        assertFalse(checks.bridgeFilter().toString().contains("bridge-nf-call-iptables=0"));
    }

    /** With nftables, kube-proxy has no rules in iptables' FORWARD. */
    @Test
    void shouldLeaveOnWhatServicesNeedWhenOnlyTheKubeletShows() throws IOException {
        KernelChecks checks = new KernelChecks(root, "weave", () -> forwardRules);
        write("proc/sys/net/bridge/bridge-nf-call-iptables", "1");
        write("var/lib/kubelet/config.yaml", "");
        assertEquals(Level.WARN, checks.bridgeFilter().level());
        assertFalse(checks.bridgeFilter().toString().contains("bridge-nf-call-iptables=0"));
    }

    @Test
    void shouldTellWhatTheProcessMayAndTheProcessorCan() throws IOException {
        KernelChecks checks = new KernelChecks(root, "weave", () -> forwardRules);
        assertEquals(Level.FAIL, checks.privileges().level());
        write("proc/self/status", "Name:\tjava\nCapEff:\t000001ffffffffff\n");
        assertEquals(Level.OK, checks.privileges().level());
        write("proc/self/status", "Name:\tjava\nCapEff:\tffffffffffffefff\n");
        assertEquals(Level.FAIL, checks.privileges().level());
        assertEquals(Level.WARN, checks.processor().level());
        write("proc/cpuinfo", "flags\t\t: fpu aes xsave\n");
        assertEquals(Level.OK, checks.processor().level());
        write("proc/cpuinfo", "flags\t\t: fpu vaes xsave\n");
        assertEquals(Level.WARN, checks.processor().level());
    }

    @Test
    void shouldWantPortsThatAreFreeOrOurs() throws IOException {
        try (ServerSocket taken = new ServerSocket(0)) {
            int port = taken.getLocalPort();
            assertEquals(Level.FAIL, NetworkChecks.ports(port, false).getFirst().level());
            assertEquals(Level.OK, NetworkChecks.ports(port, true).getFirst().level());
        }
    }

    @Test
    void shouldWantThePortOfTheFastDatapath() throws IOException {
        int port;
        try (DatagramSocket taken = new DatagramSocket()) {
            port = taken.getLocalPort();
            CheckLine others = NetworkChecks.ports(port - 1, false).getLast();
            assertEquals(Level.WARN, others.level());
            assertTrue(others.line().startsWith("warn  port " + port), others.line());
            assertEquals(Level.OK, NetworkChecks.ports(port - 1, true).getLast().level());
        }
        assertTrue(NetworkChecks.ports(port - 1, false).getLast().text().startsWith("free"));
        CheckLine unused = NetworkChecks.ports(port - 1, true).getLast();
        assertTrue(unused.text().endsWith("has no fast datapath"), unused.text());
        assertEquals(Level.WARN, NetworkChecks.ports(65_535, false).getLast().level());
    }

    @Test
    void shouldTellWhichDatagramsAPeerRefuses() throws IOException {
        try (ServerSocket mesh = new ServerSocket(0)) {
            int port = mesh.getLocalPort();
            String peer = "127.0.0.1:" + port;
            CheckLine deaf = NetworkChecks.peer(peer, 6783);
            assertEquals(Level.FAIL, deaf.level());
            assertTrue(deaf.text().endsWith("refuses UDP " + port), deaf.text());
            try (DatagramSocket _ = new DatagramSocket(port)) {
                CheckLine slow = NetworkChecks.peer(peer, 6783);
                assertEquals(Level.WARN, slow.level());
                assertTrue(slow.text().contains("UDP " + (port + 1)), slow.text());
                try (DatagramSocket _ = new DatagramSocket(port + 1)) {
                    assertEquals(Level.OK, NetworkChecks.peer(peer, 6783).level());
                    assertEquals(Level.OK, NetworkChecks.peer("127.0.0.1", port).level());
                }
            }
        }
    }

    @Test
    void shouldTellPeersThatDoNotAnswerFromNoPeers() throws IOException {
        int free;
        try (ServerSocket socket = new ServerSocket(0)) {
            free = socket.getLocalPort();
        }
        CheckLine silent = NetworkChecks.peer("127.0.0.1:" + free, 6783);
        assertEquals(Level.FAIL, silent.level());
        assertTrue(silent.line().contains("does not answer"), silent.line());
        assertTrue(
                NetworkChecks.peer("127.0.0.1:x", 6783)
                        .line()
                        .contains("is not a valid host[:port]"));
        assertTrue(
                NetworkChecks.peer("127.0.0.1:99999", 6783)
                        .line()
                        .contains("is not a valid host[:port]"));
        assertTrue(NetworkChecks.peer("nobody.invalid", 6783).line().contains("does not resolve"));
    }

    @Test
    void shouldJudgeConnectionsByTheirStateWhenTheDaemonListsNoFindings() throws IOException {
        List<Report.Connection> connections =
                List.of(
                        from("192.0.2.1:33866", "established", sleeve("45(host2)"), mtu(1438)),
                        from("192.0.2.2:60773", "pending", sleeve("8d(host3)"), Map.of()),
                        to("192.0.2.3:6783", "failed", "no route to host, retry: never", null),
                        to(
                                "192.0.2.4:6783",
                                "failed",
                                "Unable to decrypt TCP msg, retry: 0s",
                                null),
                        to("192.0.2.5:6783", "failed", ", retry: never", null),
                        to("192.0.2.6:7000", "connecting", "", null),
                        to(
                                "192.0.2.7:7000",
                                "established",
                                sleeve("47(host7)"),
                                mtu(1438, "fastdp is not established yet")),
                        to(
                                "192.0.2.10:6783",
                                "established",
                                sleeve("4a(host10)"),
                                mtu(
                                        1338,
                                        "fastdp is not established yet, and the path MTU is"
                                                + " 1400 bytes, below the required 1426:"
                                                + " set --mtu=1316 on every host")),
                        from(
                                "192.0.2.8:33866",
                                "established",
                                "encrypted   " + sleeve("48(host8)"),
                                Samples.attributes(
                                        "encrypted",
                                        true,
                                        "mtu",
                                        1414,
                                        "why",
                                        "sleeve is established;"
                                                + " fastdp is on hold: no heartbeat for 0.5 s")),
                        to(
                                "192.0.2.9:6783",
                                "established",
                                sleeve("49(host9)"),
                                mtu(1414, "fastdp is dead: no ESP")));
        Report report =
                Samples.connected(connections, List.of("192.0.2.3"))
                        .with(new HostReport("br7", "bridge", null, null, ""));
        try (ServedReport daemon = new ServedReport(root.resolve("http"), report)) {
            DaemonChecks checks = DaemonChecks.of(daemon.client(), 6783);
            assertTrue(checks.answers());
            assertEquals("br7", checks.bridge().orElseThrow());
            assertEquals(
                    List.of(
                            Level.OK,
                            Level.OK,
                            Level.WARN,
                            Level.WARN,
                            Level.WARN,
                            Level.WARN,
                            Level.WARN,
                            Level.WARN,
                            Level.WARN,
                            Level.WARN,
                            Level.OK),
                    checks.lines().stream().map(CheckLine::level).toList());
            List<String> lines = checks.lines().stream().map(CheckLine::line).toList();
            assertTrue(lines.get(2).contains("allow UDP 6783 and 6784 between"), lines.get(2));
            assertTrue(lines.get(5).endsWith(" failed: retry: never"), lines.get(5));
            assertTrue(
                    lines.get(6).endsWith("7000 is connecting: is weaved running there?"),
                    lines.get(6));
            assertTrue(lines.get(8).endsWith("--mtu=1316 on every host)"), lines.get(8));
            assertEquals(
                    "ok    connection    192.0.2.1:33866 " + sleeve("45(host2)") + " mtu=1438",
                    lines.get(1));
        }
    }

    @Test
    void shouldPrintEachProblemOnceWhenTheDaemonListsFindings() throws IOException {
        Finding duplicate = Finding.fail("DuplicateAddress", "10.32.0.1", "twice", "detach one");
        Finding cni = Finding.warn("ServiceTrouble", "cni", "cannot listen", "");
        Finding dead = Finding.warn("HostUnreachable", "two", "two is not reachable", "start it");
        Report report =
                Samples.connected(
                                List.of(
                                        to("192.0.2.2:6783", "failed", "refused", null),
                                        to("192.0.2.3:6783", "established", "sleeve", mtu(1438))),
                                List.of())
                        .withTroubles(List.of(new ServiceReport("cni", cni.message())))
                        .withFindings(
                                List.of(
                                        FindingReport.of("ipam", duplicate),
                                        FindingReport.of("cni", cni),
                                        FindingReport.of(
                                                "host", dead, "", List.of("192.0.2.2:6783"))));
        try (ServedReport daemon = new ServedReport(root.resolve("http"), report)) {
            assertEquals(
                    List.of(
                            "ok    daemon        answers",
                            "fail  ipam          twice: detach one [DuplicateAddress]",
                            "warn  cni           cannot listen [ServiceTrouble]",
                            "warn  host          two is not reachable: start it [HostUnreachable]",
                            "ok    connection    192.0.2.3:6783 sleeve mtu=1438"),
                    DaemonChecks.of(daemon.client(), 6783).lines().stream()
                            .map(CheckLine::line)
                            .toList());
        }
    }

    @Test
    void shouldPrintAdvisoriesAfterAllOtherLinesWhenPeersAreNamed() throws IOException {
        Finding open = Finding.warn("NoPassword", "--password-file", "open", "close it");
        Report report = Samples.alone().withFindings(List.of(FindingReport.of("hardening", open)));
        try (ServedReport daemon = new ServedReport(root.resolve("http"), report);
                ServerSocket peer = new ServerSocket(0)) {
            StringWriter out = new StringWriter();
            int port = peer.getLocalPort();
            List<String> peers = List.of("127.0.0.1:" + port);
            HostCheckup.run(daemon.client(), "weave", port, peers, new PrintWriter(out));
            List<String> lines = out.toString().lines().toList();
            assertEquals("warn  hardening     open: close it [NoPassword]", lines.getLast());
            assertEquals(1, lines.stream().filter(line -> line.contains("NoPassword")).count());
        }
    }

    @Test
    void shouldSayWhichServiceDoesNotServe() throws IOException {
        ServiceReport cni = new ServiceReport("cni", "cannot listen at /run/weave/cni.sock: no");
        Report report = Samples.alone().withTroubles(List.of(cni));
        try (ServedReport daemon = new ServedReport(root.resolve("http"), report)) {
            assertEquals(
                    "warn  cni           " + cni.trouble(),
                    DaemonChecks.of(daemon.client(), 6783).lines().get(1).line());
        }
    }

    private static String sleeve(String peer) {
        return "sleeve 7e:21:4a:70:2f:" + peer;
    }

    private static Map<String, Object> mtu(int mtu) {
        return Samples.attributes("mtu", mtu);
    }

    private static Map<String, Object> mtu(int mtu, String fastDatapath) {
        return Samples.attributes("mtu", mtu, "why", "sleeve is established; " + fastDatapath);
    }

    private static Report.Connection from(
            String address, String state, String info, Map<String, Object> attributes) {
        return new Report.Connection(address, false, state, info, attributes);
    }

    private static Report.Connection to(
            String address, String state, String info, Map<String, Object> attributes) {
        return new Report.Connection(address, true, state, info, attributes);
    }

    @Test
    void shouldCheckThisHostWithoutADaemon() throws IOException {
        StringWriter out = new StringWriter();
        WeaveClient nobody = new WeaveClient(HttpAddress.parse("127.0.0.1:1"));
        boolean isFit =
                HostCheckup.run(
                        nobody, "weave", 6783, List.of("nobody.invalid"), new PrintWriter(out));
        assertEquals(false, isFit);
        for (String line : out.toString().lines().toList()) {
            assertTrue(line.matches("(ok   |warn |fail ) [a-zA-Z0-9 ]{13} \\S.*"), line);
        }
        assertTrue(out.toString().contains("\nwarn  daemon        does not answer: start it"));
    }

    private void write(String file, String text) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }
}
