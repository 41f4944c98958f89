package weave.tools.packaged;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The machines of the guides' examples: {@code host1} and {@code host2} with a new installation,
 * and the namespace {@code printer} on a LAN of {@code host1}, which has no route to the overlay.
 */
final class GuideHosts implements AutoCloseable {
    /** The server of {@link #serve} has a long file, and a page with the client's address. */
    private static final String SET_UP =
            """
            hostname -F /etc/hostname
            tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
            printf '127.0.0.1 localhost\\n192.0.2.1 host1\\n192.0.2.2 host2\\n' >/etc/hosts
            rm -f /etc/resolv.conf; : >/etc/resolv.conf
            mkdir -p /srv/www/cgi-bin; cd /srv/www; head -c 200000 /dev/urandom >file
            printf '#!/bin/sh\\necho; echo $REMOTE_ADDR\\n' >cgi-bin/client; chmod +x cgi-bin/client
            """;

    private static final String ADD_LAN =
            """
            ip netns add printer; ip link add eth1 type veth peer name eth0 netns printer
            ip addr add 198.51.100.1/24 dev eth1; ip link set eth1 up
            ip -n printer addr add 198.51.100.2/24 dev eth0; ip -n printer link set eth0 up
            """;

    private final List<Machine> machines = new ArrayList<>();

    /** Boots both hosts. They are not yet peers. */
    void boot(Path folder) throws IOException, InterruptedException {
        Path built = BuiltPackage.find();
        for (int number = 1; number <= 2; number++) {
            Machine machine =
                    Machine.bootWithDisk(Files.createDirectory(folder.resolve("host" + number)));
            machines.add(machine);
            machine.copy(built, "/var/tmp/weaved.deb");
            machine.run("echo host" + number + " >/etc/hostname; " + SET_UP);
        }
        plugIn();
        machines.forEach(machine -> machine.run(FirewalledHosts.INSTALL));
    }

    Machine host1() {
        return machines.getFirst();
    }

    Machine host2() {
        return machines.getLast();
    }

    /** Connects the hosts as members, with encryption. */
    void join() {
        host2().run(host1().run("weave invite 2>/dev/null"));
        awaitConnection("encrypted");
    }

    /** Connects the hosts without encryption, so that they use VXLAN on every kernel. */
    void connect() {
        host2().run("weave connect host1");
        awaitConnection("fastdp");
    }

    private void awaitConnection(String kind) {
        for (Machine host : machines) {
            host.await("weave status connections | grep 'established.*" + kind + "'");
        }
    }

    /** The LAN is new afterwards, so {@code printer} has no route again. */
    void rebootHost1() throws IOException, InterruptedException {
        host1().run("sync; ip link del eth0");
        host1().reboot();
        plugIn();
        // These machines apply no sysctl file, because most settings would be the real machine's.
        host1().run("/lib/systemd/systemd-sysctl --prefix=/net/ipv4/ip_forward");
    }

    private void plugIn() throws IOException, InterruptedException {
        host1().connect(host2(), "eth0");
        for (int i = 0; i < machines.size(); i++) {
            // A new namespace inherits IP forwarding from the real machine.
            machines.get(i).run("sysctl -qw net.ipv4.ip_forward=0");
            machines.get(i).run("ip addr add 192.0.2.%d/24 dev eth0".formatted(i + 1));
            machines.get(i).run("ip link set eth0 up");
        }
        host1().run(ADD_LAN + serve("printer", 80));
    }

    /** The command that starts an HTTP server in a network namespace. */
    static String serve(String namespace, int port) {
        return "systemd-run -q ip netns exec %s busybox httpd -f -p 0.0.0.0:%d -h /srv/www\n"
                .formatted(namespace, port);
    }

    /** The command that downloads a file of many packets. */
    static String download(String server) {
        return "timeout 5 busybox wget -q -O /dev/null http://" + server + "/file";
    }

    /** The command that prints the source address that a server sees. */
    static String sourceAt(String server) {
        return "timeout 5 busybox wget -q -O - http://" + server + "/cgi-bin/client";
    }

    /** The command that sends one packet of this length, which must not be fragmented. */
    static String ping(String target, int length) {
        return "ping -n -c 1 -W 2 -M do -s " + (length - 28) + " " + target;
    }

    @Override
    public void close() {
        machines.forEach(Machine::close);
    }
}
