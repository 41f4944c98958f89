package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Real network managers claim the daemon's interfaces, while a container serves DHCP. */
@Privileged
class NetworkManagersIT {
    private static final String REASON = "InterfacesClaimed";
    private static final String NETWORKD = "systemd-networkd";
    private static final String CATCH_ALL = "/etc/systemd/network/zz-default.network";
    private static final Path PACKAGED = Path.of("src/main/package/root/usr/lib");
    private static final String DHCP =
            "[Network]\nDHCP=yes\nIPv6AcceptRA=yes\n[DHCP]\nUseMTU=yes\n";

    /** Like Flatcar's former default, which leaves out bridges, veths and tunnels. */
    private static final String TAPS = "[Match]\nDriver=tun\n" + DHCP;

    /** Lists each link's name, state, MTU and master, and the IPv4 addresses and routes. */
    private static final String STATE =
            """
            ip -o link | grep -oE '^[0-9]+: [^:@]+|[<,]UP[,>]|mtu [0-9]+|master [^ ]+'
            ip -4 -br address | awk '{ $2 = ""; print }'
            ip -4 route
            """;

    @RegisterExtension final Lab lab = new Lab();

    private Host host;
    private Host other;
    private Box near;
    private Box far;
    private String uplink;

    @Test
    void shouldKeepForwardingAndTakeNoLeaseWhenNetworkdClaimsTheTaps() throws Exception {
        HostManager networkd = HostManager.networkd(cabledHost()).write(CATCH_ALL, TAPS);
        start("--datapath=vxlan");
        String healthy = state();
        Path requests = serveDhcp(far);

        networkd.restart();

        String index = networkd.run("cat /sys/class/net/weave-tap/ifindex").orFail().strip();
        networkd.await("grep -E ' 0800 +" + index + " ' /proc/net/packet");
        awaitWorking(healthy);
        near.namespace()
                .run(
                        "busybox",
                        "udhcpc",
                        "-i",
                        "ethwe",
                        "-s",
                        "/bin/true",
                        "-q",
                        "-n",
                        "-T",
                        "1",
                        "-t",
                        "60")
                .orFail();
        String tap = networkd.run("cat /sys/class/net/weave-tap/address").orFail().strip();
        assertFalse(Files.readString(requests).contains(tap), Files.readString(requests));
        awaitMessage(NETWORKD + " manages weave-tap, weave-upcall by " + CATCH_ALL);
        runRemedy(networkd, NETWORKD);
        awaitWorking(healthy);
    }

    @Soak
    @ParameterizedTest
    @CsvSource({"vxlan, weave, 6783, zz-default", "sleeve, other$bridge, 7000, 00-all"})
    void shouldRestoreEveryLinkWhenNetworkdConfiguresThemAgainAndAgain(
            String datapath, String bridge, int port, String name) {
        claimEveryLink(name, "--datapath=" + datapath, "--interface=" + bridge, "--port=" + port);
    }

    @Soak
    @InKernelLab
    @ParameterizedTest
    @ValueSource(strings = {"--no-dns", "--no-bridged-fastdp"})
    void shouldRestoreEveryLinkWhenNetworkdClaimsOpenVswitch(String flag) {
        claimEveryLink("zz-default", "--datapath=odp", flag);
    }

    private void claimEveryLink(String name, String... flags) {
        String file = "/etc/systemd/network/" + name + ".network";
        HostManager networkd = HostManager.networkd(cabledHost());
        start(flags);
        String healthy = state();
        String all = "[Match]\nName=!lo " + uplink + "\n[Link]\nMTUBytes=1300\n" + DHCP;

        networkd.write(file, all);
        String reconfigure = "networkctl reconfigure $(cat /sys/class/net/*/ifindex)";
        List<Executable> steps =
                List.of(
                        networkd::restart,
                        () -> networkd.run(reconfigure).orFail(),
                        () -> networkd.run("touch " + file + "; networkctl reload").orFail(),
                        networkd::restart);
        for (Executable step : steps) {
            awaitRepair("changed the MTU of vethwepl", step);
            awaitWorking(healthy);
        }
        near.namespace().ip("link set ethwe down");
        networkd.await("networkctl | grep 'vethwepl.*no-carrier'");
        near.namespace().ip("link set ethwe up");
        awaitWorking(healthy);
        Box late = new Box(lab, "late");
        host.weave("attach", "10.2.0.3/16", late.name()).orFail();
        late.awaitReaches("10.2.0.2");

        runRemedy(networkd, NETWORKD);
        host.weave("detach", late.name()).orFail();
        awaitWorking(healthy);
        networkd.await("! grep -E ' (0800|88cc) ' /proc/net/packet");
    }

    @Soak
    @Test
    void shouldFreeThePortsWhenNetworkdAddressesThemOrMovesThemToItsBridge() throws Exception {
        HostManager networkd = HostManager.networkd(cabledHost());
        host.namespace().ip("link add lan type bridge");
        start("--datapath=vxlan");
        String healthy = state();
        String ports = "[Match]\nName=weave-* vethwe* vxlan-*\n[Network]\n";

        networkd.write(CATCH_ALL, ports + "Address=10.9.0.1/24\nGateway=10.9.0.2\n").restart();
        host.awaitLog("removed the address 10.9.0.1/24 from vethwepl", Host.SOON);
        awaitWorking(healthy);

        String netdev = "[NetDev]\nName=lan\nKind=bridge\n";
        networkd.write("/etc/systemd/network/lan.netdev", netdev);
        networkd.write(CATCH_ALL, ports + "Bridge=lan\n");
        networkd.restart();
        networkd.await("ip link show master lan | grep vethwepl");
        runRemedy(networkd, NETWORKD);
        awaitWorking(healthy);
    }

    @Soak
    @Test
    void shouldNameBothRemediesWhenTheDaemonCannotSeeTheHostsProcesses() throws Exception {
        HostManager networkd = HostManager.networkd(cabledHost()).write(CATCH_ALL, TAPS);
        networkd.restart();
        host.by("unshare", "--pid", "--fork", "--mount-proc", "--propagation=slave", Host.WEAVED);

        start("--datapath=sleeve");

        awaitMessage("a network manager runs DHCP on weave-tap");
        near.awaitReaches("10.2.0.2");
        Remedy.ofFinding(host, REASON).says("nmcli general reload");
        runRemedy(networkd, NETWORKD);
        near.awaitReaches("10.2.0.2");
    }

    @Soak
    @Test
    void shouldKeepForwardingWhenNetworkManagerClaimsAndReleasesLinks() throws Exception {
        HostManager manager = HostManager.networkManager(cabledHost());
        start("--datapath=vxlan");
        String healthy = state();

        manager.restart();
        manager.await("nmcli -t device | grep '^weave:bridge:connected (externally)'");
        awaitMessage("NetworkManager manages vxlan-6784-end,");
        manager.run(
                        """
                        cd /sys/class/net
                        nmcli connection add type ethernet con-name port ifname vethwepl*
                        nmcli --wait 0 connection up port
                        """)
                .orFail();
        awaitMessage("NetworkManager manages vxlan-6784-end, vethwepl");
        awaitWorking(healthy);

        runRemedy(manager, "NetworkManager");
        awaitWorking(healthy);
        manager.restart();
        manager.await("nmcli -t device | grep ^weave:; ! nmcli -t device | grep -v :unmanaged:");
    }

    @Soak
    @Test
    void shouldExemptEveryLinkWhenThePackagesFilesAreInstalled() throws Exception {
        HostManager networkd = HostManager.networkd(cabledHost());
        HostManager manager = HostManager.networkManager(host);
        networkd.write(CATCH_ALL, "[Match]\nName=!lo " + uplink + "\n" + DHCP);
        install(networkd, "systemd/network/10-weave.network");
        install(manager, "NetworkManager/conf.d/10-weave.conf");
        networkd.restart();
        manager.restart();
        manager.await("nm-online -s");

        start("--datapath=vxlan");
        // This kernel may lack Open vSwitch, and the others exist only beside a runtime.
        for (String pair :
                List.of("datapath vethwe-datapath", "vethwe-bridge vethwec1", "vethwl1 vethwg1")) {
            host.namespace().ip("link add " + pair.replace(" ", " type veth peer name "));
        }

        networkd.await("networkctl | grep vethwg1; ! networkctl --no-legend | grep -v unmanaged");
        manager.await("nmcli device | grep vethwg1; ! nmcli -t device | grep -v :unmanaged:");
        assertFalse(host.get("/report").contains(REASON));
    }

    private static void install(HostManager manager, String file) throws IOException {
        manager.write("/etc/" + file, Files.readString(PACKAGED.resolve(file)));
    }

    private Host cabledHost() {
        host = lab.host("one");
        other = lab.host("two");
        lab.cable(host, other);
        uplink =
                host.namespace()
                        .run("sh", "-c", "ls /sys/class/net | grep -vx lo")
                        .orFail()
                        .strip()
                        .replace('\n', ' ');
        return host;
    }

    private void start(String... flags) {
        host.start(flags);
        other.start(
                Stream.concat(Stream.of(flags), Stream.of("--peers=" + host.address()))
                        .toArray(String[]::new));
        near = new Box(lab, "near");
        far = new Box(lab, "far");
        host.weave("attach", "10.2.0.1/16", near.name()).orFail();
        other.weave("attach", "10.2.0.2/16", far.name()).orFail();
        host.weave("expose", "10.2.0.99/16").orFail();
        near.awaitReaches("10.2.0.2");
    }

    /** Returns the server's log. */
    private Path serveDhcp(Box box) {
        Path log = lab.folder().resolve("dnsmasq.log");
        String command =
                "dnsmasq --no-daemon --conf-file=/dev/null --port=0 --interface=ethwe --no-ping"
                        + " --leasefile-ro --dhcp-range=10.2.5.10,10.2.5.50,255.255.0.0";
        box.namespace().start(log, command.split(" ", -1));
        Await.until(
                "dnsmasq listens",
                Host.SOON,
                () -> box.namespace().run("ss", "-Hlun").stdout().contains(":67 "));
        return log;
    }

    private void awaitRepair(String logged, Executable damage) {
        long before = host.log().stream().filter(line -> line.contains(logged)).count();
        assertDoesNotThrow(damage);
        host.awaitLogCount(logged, (int) before + 1, Host.SOON);
    }

    private void awaitMessage(String words) {
        Await.until(
                () -> words + " in " + host.get("/status"),
                Host.SOON,
                () -> host.get("/report").contains(words));
    }

    private void runRemedy(HostManager manager, String program) {
        String start = "for " + program + ", run as root on the host: ";
        String text = Remedy.ofFinding(host, REASON).says(start).text();
        String command = text.substring(text.indexOf(start) + start.length());
        manager.run(command.split("; for ", -1)[0]).orFail();
        Await.until(
                () -> "the finding clears: " + host.get("/status"),
                Host.SOON,
                () -> !host.get("/report").contains(REASON));
    }

    private void awaitWorking(String healthy) {
        Await.until(
                () -> "want\n" + healthy + "got\n" + state(),
                Host.SOON,
                () -> state().equals(healthy));
        near.awaitReaches("10.2.0.2");
        Box.awaitReaches(host.namespace(), "10.2.0.2", Host.SOON);
        Await.until(
                "a full-size packet passes",
                Host.SOON,
                () ->
                        near.namespace()
                                        .run("ping", "-c1", "-W1", "-Mdo", "-s1348", "10.2.0.2")
                                        .exit()
                                == 0);
    }

    /** The upcall TAP's MTU has no effect, and a tunnel's only has to be very large. */
    private String state() {
        return host.namespace()
                .run("sh", "-c", STATE)
                .orFail()
                .replaceAll("(-upcall\n.*\n)mtu \\d+", "$1")
                .replace("mtu 65535", "mtu 65485");
    }
}
