package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.tools.hosts.BoundaryPacket.Destination;
import weave.tools.hosts.BoundaryPacket.Options;
import weave.tools.hosts.BoundaryPacket.Payload;
import weave.tools.hosts.BoundaryPacket.Tag;

/**
 * Damages each BPF program that a daemon is found to have attached, and checks the repair with
 * packets. The victim may talk only to the friend.
 *
 * <pre>
 *   victim, guest ── host ── peer ── friend, stranger
 * </pre>
 */
final class ProgramRepairLab implements AutoCloseable {
    private static final String HOST_ADDRESS = "10.32.1.1";
    private static final BoundaryPacket DATAGRAM =
            new BoundaryPacket(
                    true, Destination.UNICAST, false, Tag.NONE, Options.NONE, 64, Payload.UDP);

    final Host host;

    private final Host peer;
    private final String[] flags;
    private final End victim;
    private final End friend;
    private final End stranger;
    private final End guest;
    private final PacketPort hostStack;
    private final Set<String> healthy;
    private int probes;

    private enum Damage {
        DELETE,
        REPLACE,
        PRECEDE
    }

    private record End(long mac, InetAddress address, PacketPort port) {}

    ProgramRepairLab(Lab lab) throws Exception {
        host = lab.host("one");
        peer = lab.host("two");
        lab.cable(host, peer);
        Path file = Files.writeString(host.folder().resolve("policy.yaml"), "# None yet.\n");
        flags = new String[] {Lab.SHORT_TIMERS, "--no-dns", "--policy=" + file};
        host.start(flags);
        peer.start("--no-dns", "--peers=" + host.address());
        host.awaitCarriedBy("fastdp", peer);
        List<Container> containers =
                List.of(lab.attached(host), lab.attached(peer), lab.attached(peer));
        containers.forEach(one -> containers.getFirst().awaitReaches(one, Host.SOON));
        Files.writeString(file, policy(containers.get(0).ip(), containers.get(1).ip()));
        containers.get(2).awaitCutOffFrom(containers.get(0), Host.SOON);
        host.weave("expose", "--without-masquerade", HOST_ADDRESS + "/12").orFail();
        victim = end(containers.get(0));
        friend = end(containers.get(1));
        stranger = end(containers.get(2));
        PacketPort tap = PacketPort.ofTap(host.namespace(), "vnet0");
        guest = new End(0x0200_0000_0042L, InetAddress.ofLiteral("10.32.2.2"), tap);
        host.namespace().ip("link set vnet0 master weave up");
        hostStack = PacketPort.ofStack(host.namespace(), "weave", true);
        // The last to arrive are the guest program, and the bypass of the guest's port.
        Await.until(
                () -> "programs at the guest's port: " + labels(),
                Host.SOON,
                () ->
                        labels().stream().filter(one -> one.startsWith("vnet0 INGRESS")).count()
                                == 2);
        healthy = labels();
        assertVerdicts("at the start");
    }

    private static String policy(String victim, String friend) {
        return """
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: victim}
        spec:
          podSelector: {subnets: [%s/32]}
          ingress: [{from: [{ipBlock: {cidr: %2$s/32}}]}]
          egress: [{to: [{ipBlock: {cidr: %2$s/32}}]}]
        """
                .formatted(victim, friend);
    }

    private static End end(Container container) throws Exception {
        NetworkNamespace namespace = container.namespace();
        return new End(
                Long.parseLong(new RawLink(namespace, "ethwe").mac(), 16),
                InetAddress.ofLiteral(container.ip()),
                PacketPort.onLink(namespace, "ethwe", true));
    }

    private Set<String> labels() {
        return AttachedProgram.list(host).stream()
                .filter(AttachedProgram::isWeaved)
                .map(AttachedProgram::label)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    void damageEachProgram() {
        for (Damage damage : Damage.values()) {
            for (String label : healthy) {
                damage(damage, label);
            }
        }
    }

    private void damage(Damage damage, String label) {
        String what = damage + " " + label;
        System.out.println("damage: " + what);
        try (MonitoringAgent agent = new MonitoringAgent(host)) {
            AttachedProgram target;
            Await.until(what + " finds all programs", Host.SOON, this::pauseIfHealthy);
            try {
                target = find(label).getFirst();
                switch (damage) {
                    case DELETE -> find(label).forEach(one -> one.detach(host));
                    case REPLACE -> agent.replace(target);
                    case PRECEDE -> agent.attach(target.link(), target.hook(), true);
                }
            } finally {
                host.resume();
            }
            boolean mayYield = damage != Damage.DELETE && target.isOnlyForSpeed();
            Await.until(
                    what + " is repaired",
                    Host.SOON,
                    () -> (mayYield || labels().contains(label)) && agent.hidden().isEmpty());
            assertVerdicts("after " + what);
            assertEquals(damage == Damage.DELETE ? 0 : 1, agent.attachments().size(), what);
        }
        awaitHealthy(what);
    }

    /**
     * Deletes the program for the victim's outgoing packets while the datapath has a reason to
     * inspect the port. Incoming packets must keep their verdict before, during and after the
     * repair.
     */
    void deleteOutboundProgramDuringAnInspection() {
        String label =
                healthy.stream().filter(one -> one.endsWith("_policy_o")).findAny().orElseThrow();
        Await.until("all programs", Host.SOON, this::pauseIfHealthy);
        AttachedProgram target = find(label).getFirst();
        try {
            target.detach(host);
            String qdisc = " dev " + target.link().name() + " clsact";
            host.namespace().run("sh", "-c", "tc qdisc add" + qdisc + " && tc qdisc del" + qdisc);
        } finally {
            host.resume();
        }
        int forbidden = probes++;
        Set<Integer> arrived = new HashSet<>();
        Await.until(
                label + " is repaired",
                Host.SOON,
                () -> {
                    send(stranger, stranger, victim, forbidden);
                    return labels().equals(healthy);
                });
        victim.port.drain(frame -> noteUnlessIcmp(frame, arrived));
        assertFalse(arrived.contains(forbidden), "a forbidden packet has arrived");
        assertVerdicts("after the repair of " + label);
    }

    /** A late reaction to the previous agent can still detach a bypass for a moment. */
    private boolean pauseIfHealthy() {
        host.pause();
        boolean isHealthy = labels().equals(healthy);
        if (!isHealthy) {
            host.resume();
        }
        return isHealthy;
    }

    private List<AttachedProgram> find(String label) {
        return AttachedProgram.list(host).stream()
                .filter(one -> one.label().equals(label))
                .toList();
    }

    private void awaitHealthy(String what) {
        Await.until(
                () -> "after %s, want %s, got %s".formatted(what, healthy, labels()),
                Host.SOON,
                () -> labels().equals(healthy));
    }

    /** Only the programs on the VXLAN devices and the stand-in forward without a daemon. */
    void damageAllAndStopTheDaemon() {
        String purge = "for link in $(ls /sys/class/net); do tc qdisc del dev $link clsact; done";
        host.namespace().run("sh", "-c", purge);
        awaitHealthy(purge);
        assertVerdicts("after " + purge);
        host.awaitCarriedBy("fastdp", peer);
        try (MonitoringAgent agent = new MonitoringAgent(host)) {
            agent.attachBesideDaemon(true);
            agent.awaitOvertaken(Host.SOON);
            long frames = agent.frames();
            assertVerdicts("beside an agent");
            assertTrue(agent.frames() > frames, "the agent still sees frames");
            host.awaitCarriedBy("fastdp", peer);
            host.kill();
            assertVerdicts("beside an agent, without the daemon");
        }
        try (MonitoringAgent agent = new MonitoringAgent(host)) {
            agent.attachBesideDaemon(true);
            host.start(flags);
            agent.awaitOvertaken(Host.SOON);
            host.awaitCarriedBy("fastdp", peer);
            assertVerdicts("after a start behind an agent");
        }
    }

    /** Each forbidden packet precedes an allowed one to the same host. */
    private void assertVerdicts(String when) {
        List<Integer> forbidden = IntStream.range(probes, probes + 4).boxed().toList();
        List<Integer> allowed = IntStream.range(probes + 4, probes + 9).boxed().toList();
        probes = allowed.getLast() + 1;
        Set<Integer> arrived = new HashSet<>();
        Await.until(
                () -> "%s, want probes %s, got %s".formatted(when, allowed, arrived),
                Host.SOON,
                () -> {
                    send(stranger, stranger, victim, forbidden.get(0));
                    send(friend, friend, victim, allowed.get(0));
                    send(victim, victim, stranger, forbidden.get(1));
                    send(victim, victim, friend, allowed.get(1));
                    send(guest, guest, victim, forbidden.get(2));
                    send(guest, friend, victim, forbidden.get(3));
                    send(guest, guest, stranger, allowed.get(2));
                    sendFromHost(victim, allowed.get(3));
                    sendFromHost(stranger, allowed.get(4));
                    for (End end : List.of(victim, friend, stranger)) {
                        end.port.drain(frame -> noteUnlessIcmp(frame, arrived));
                    }
                    return arrived.containsAll(allowed);
                });
        assertEquals(
                List.of(),
                forbidden.stream().filter(arrived::contains).map(forbidden::indexOf).toList(),
                when + ", the forbidden packets with these indices have arrived");
    }

    /** An ICMP error quotes a probe. */
    private static void noteUnlessIcmp(ByteBuffer frame, Set<Integer> arrived) {
        int protocolOffset = 23;
        if (frame.get(protocolOffset) == Payload.UDP.protocol()) {
            BoundaryPacket.findNumber(frame, arrived::add);
        }
    }

    private static void send(End sender, End claimed, End to, int number) {
        byte[] packet = DATAGRAM.packets(claimed.address, to.address, number).getFirst();
        sender.port.send(DATAGRAM.frame(sender.mac, to.mac, packet));
    }

    private void sendFromHost(End to, int number) {
        InetAddress from = InetAddress.ofLiteral(HOST_ADDRESS);
        hostStack.send(DATAGRAM.packets(from, to.address, number).getFirst(), to.address);
    }

    @Override
    public void close() {
        List.of(victim, friend, stranger, guest).forEach(end -> end.port.close());
        hostStack.close();
    }
}
