package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.packaged.FirewalledHosts.assertFails;
import static weave.tools.packaged.GuideHosts.download;
import static weave.tools.packaged.GuideHosts.ping;
import static weave.tools.packaged.GuideHosts.serve;
import static weave.tools.packaged.GuideHosts.sourceAt;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * Follows docs/operating/virtual-machines.md on two new installations, with a real VM, and checks
 * what the page claims.
 */
@Soak
@Privileged
class VirtualMachinesIT {
    private static final String VM = "10.32.6.1";
    private static final String WEB = "10.32.5.1";

    /** A container on the VM's host. */
    private static final String LOCAL = "10.32.5.2";

    private static final String API = "curl -sS --unix-socket /run/weave/control.sock ";

    /** The machines have no devices and control groups to give to QEMU, and share a firmware ID. */
    private static final String START_LIBVIRT =
            """
            printf 'cgroup_controllers = []\\nnamespaces = []\\n' >>/etc/libvirt/qemu.conf
            echo 'host_uuid_source = "machine-id"' >>/etc/libvirt/libvirtd.conf
            systemctl start libvirtd ssh
            """;

    @TempDir private static Path image;

    private final GuideHosts hosts = new GuideHosts();
    private final Guide guide = new Guide("virtual-machines.md");
    private final VirtualMachine vm = new VirtualMachine();
    private Machine host1;
    private Machine host2;
    private Shell web;

    @BeforeAll
    static void buildImage() throws Exception {
        VirtualMachine.buildImage(image);
    }

    @BeforeEach
    void boot(@TempDir Path folder) throws Exception {
        hosts.boot(folder);
        host1 = hosts.host1();
        host2 = hosts.host2();
        web = host2.in("web");
        VirtualMachine.copyImage(image, host1);
        vm.startsOn(host1);
        guide.on("host1", this::runOnHost1).on("host2", host2).on("vm1", vm);
    }

    @AfterEach
    void end() {
        hosts.close();
    }

    @Test
    void shouldConnectAVmWhenTheGuideIsFollowedWithLibvirt() throws Exception {
        installLibvirt();
        hosts.join();
        attachContainers();
        guide.follow("Prepare the host", "Attach the VM with libvirt", "Configure the VM");
        checkTraffic();
        checkPolicy();

        guide.follow("Start order at boot");
        hosts.rebootHost1();
        vm.startsOn(host1);
        host1.awaitOutput("running", "virsh domstate vm1");
        configureVmAgain();
        vm.await(download(WEB));
        web.await(ping(VM, 1398));
        checkReservation();

        checkMigration();
        checkRemoval();
        assertEquals(List.of("Plain QEMU", "The address and the name"), guide.unused());
    }

    @Test
    void shouldConnectAVmWhenTheGuideIsFollowedWithPlainQemu() {
        hosts.connect();
        attachContainers();
        guide.follow("Prepare the host", "Plain QEMU", "Configure the VM");
        checkTraffic();
        assertFalse(host1.run("weave ps").contains(VM));
        checkAllocation();
        checkPolicy();
        checkReservation();
        checkMtuChange();
        checkRemoval();
    }

    private void installLibvirt() throws Exception {
        VirtualMachine.copyImage(image, host2);
        for (Machine host : List.of(host1, host2)) {
            FirewalledHosts.copyPackages(host, "libvirt", "");
            host.run(FirewalledHosts.INSTALL_SOFTWARE + START_LIBVIRT);
            host.run("rm -rf ~/.ssh; mkdir -m 700 ~/.ssh");
        }
        String key =
                host1.run(
                        """
                        cd ~/.ssh; ssh-keygen -q -t ed25519 -N '' -f id_ed25519
                        ssh-keyscan host2 >known_hosts 2>/dev/null; cat id_ed25519.pub
                        """);
        host2.run("echo '" + key + "' >~/.ssh/authorized_keys");
        host1.run("virsh define /dev/stdin <<END\n" + VirtualMachine.DOMAIN + "END");
    }

    private void attachContainers() {
        host2.run("ip netns add web; weave attach -h web.weave.local " + WEB + "/12 web");
        host2.run(serve("web", 80) + serve("web", 81));
        host1.run("ip netns add local; weave attach " + LOCAL + "/12 local");
    }

    private void checkTraffic() {
        guide.follow("The MTU");
        host1.awaitOutput("1398", "cat /sys/class/net/tap-vm1/mtu");
        vm.await(ping(WEB, 1398));
        vm.await(ping(LOCAL, 1398));
        vm.await(download(WEB + ":81"));
        web.await(download(VM));

        guide.follow("A gateway");
        vm.awaitOutput("198.51.100.1", sourceAt("198.51.100.2"));
    }

    private void checkAllocation() {
        String refusal = host2.run(API + "-X PUT http://localhost/ip/other/" + VM + "/12");
        assertTrue(refusal.startsWith(guide.quote("Unable to claim")), "response: " + refusal);

        guide.follow("The address and the name");
        String first = host1.run(API + "http://localhost/ip/vm2");
        assertEquals(first, host1.run(API + "-X POST http://localhost/ip/vm2"));
    }

    /** Neither host gives the address to a container, whether it asks for that one or for any. */
    private void checkReservation() {
        host2.awaitOutput(VM, "weave dns-lookup vm1");
        for (Machine host : List.of(host1, host2)) {
            host.run("ip netns add rival");
            assertFails(host, "weave attach " + VM + "/12 rival");
            // The subnet has no third address.
            host.awaitOutput("10.32.6.2", "weave attach net:10.32.6.0/30 rival");
            host.run("weave detach net:10.32.6.0/30 rival");
        }
    }

    private void checkRemoval() {
        guide.follow("Removing a VM");
        host2.awaitOutput("", "weave dns-lookup vm1 2>/dev/null");
        host2.awaitOutput(VM, "weave attach " + VM + "/12 rival");
    }

    private void checkMtuChange() {
        host1.run("ip link set eth0 mtu 9000");
        host2.run("ip link set eth0 mtu 9000");
        web.await(ping("10.32.0.254", 8898));
        guide.follow("The MTU");
        web.await(ping(VM, 1398));
        web.awaitFailure(ping(VM, 2000));

        host1.run("kill $(cat /run/vm1.pid)");
        host1.await("test ! -e /run/vm1.pid; ip link del tap-vm1");
        vm.startsOn(host1);
        guide.on("host1", commands -> runOnHost1(commands.replace("1398", "8898")));
        guide.follow("Plain QEMU");
        configureVmAgain();
        web.await(ping(VM, 8898));
    }

    private void configureVmAgain() {
        vm.run("ip addr add %s/12 dev eth0; ip link set eth0 up".formatted(VM));
    }

    private String runOnHost1(String commands) {
        return host1.run(commands.replace("…", VirtualMachine.QEMU_OPTIONS));
    }

    private void checkPolicy() {
        awaitSource(LOCAL, true);

        guide.follow("Network policy");
        vm.awaitOutput(VM, sourceAt(WEB));
        vm.awaitFailure(download(WEB + ":81"));
        web.await(download(VM));
        vm.await(download("198.51.100.2"));

        awaitSource(LOCAL, false);
        host1.await("weave check | grep " + guide.quote("SourceSpoofed") + " | grep tap-vm1");
        awaitSource("10.32.0.254", false);
        host1.run(API + "-f -X PUT http://localhost/ip/vm3/10.32.7.1/12");
        awaitSource("10.32.7.1", true);
        awaitSource("203.0.113.7", true);

        guide.follow("A VM that routes");
        awaitSource(LOCAL, true);
    }

    /**
     * Waits until the VM's packets from an address enter the bridge, or no longer do. A rule of the
     * host, their gateway, counts them before any other check of their source.
     */
    private void awaitSource(String source, boolean passes) {
        String count = "iptables -t raw -vxnL PREROUTING 1 | awk '{print $1}'";
        host1.run(
                "iptables -t raw -I PREROUTING -i weave -s %s -d 198.51.100.2 -j DROP"
                        .formatted(source));
        Shell.eventually(() -> {
            host1.run("iptables -t raw -Z PREROUTING");
            vm.run(
                    """
                    ip addr add %1$s/32 dev lo
                    ping -c 1 -W 1 -I %1$s 198.51.100.2 | grep '1 packets transmitted' || failed=1
                    ip addr del %1$s/32 dev lo; exit ${failed:-0}
                    """
                            .formatted(source));
            assertEquals(passes ? "1" : "0", host1.run(count).strip(), "packets from " + source);
        });
        host1.run("iptables -t raw -D PREROUTING 1");
    }

    private void checkMigration() {
        vm.run("nc -ll -p 7 -e cat >/dev/null 2>&1 &");
        host2.run("mkfifo /run/echo");
        host2.run(
                "systemd-run -q ip netns exec web sh -c 'busybox nc %s 7 <>/run/echo >/run/echoed'"
                        .formatted(VM));
        awaitEcho("before");

        guide.follow("Live migration");
        vm.hasMovedTo(host2);
        host2.run("ip link show master weave | grep tap-vm1");
        awaitEcho("after");
        vm.await(ping("10.32.0.254", 1398));
        web.await(ping(VM, 1398));
    }

    private void awaitEcho(String word) {
        host2.await("echo %1$s 1<>/run/echo; grep %1$s /run/echoed".formatted(word));
    }
}
