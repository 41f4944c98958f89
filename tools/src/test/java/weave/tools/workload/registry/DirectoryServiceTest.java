package weave.tools.workload.registry;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipSender;
import weave.gossip.containers.ContainerDirectory;
import weave.gossip.containers.Entry;
import weave.gossip.ipam.Cidr;
import weave.gossip.testkit.VirtualLoop;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;

/** The registries of two hosts, connected by both channels. */
class DirectoryServiceTest {
    private static final String ID = "0123456789abcdef".repeat(4);
    private static final Map<String, String> LABELS = Map.of("tier", "web");
    private static final List<Cidr> ADDRESSES =
            List.of(Cidr.parse("10.32.0.1/12"), Cidr.parse("fd00::1/64"));
    private static final long MAC = 0x020000000007L;
    private static final PeerName NEAR = new PeerName(1);
    private static final PeerName FAR = new PeerName(2);

    private final VirtualLoop loop = new VirtualLoop();
    private final WorkloadRegistry near =
            new WorkloadRegistry(HostState.KERNEL, NEAR, "weave", Optional.empty());
    private final WorkloadRegistry far =
            new WorkloadRegistry(HostState.KERNEL, FAR, "weave", Optional.empty());
    private final List<GossipChannel> containerChannels = new ArrayList<>();
    private final List<GossipChannel> podChannels = new ArrayList<>();
    private final ContainerDirectory nearContainers = directory(NEAR, containerChannels);
    private final ContainerDirectory farContainers = directory(FAR, containerChannels);

    @BeforeEach
    void connect() {
        new DirectoryService(NEAR, loop, near, nearContainers, directory(NEAR, podChannels))
                .listening();
        new DirectoryService(FAR, loop, far, farContainers, directory(FAR, podChannels))
                .listening();
    }

    private ContainerDirectory directory(PeerName self, List<GossipChannel> channels) {
        ContainerDirectory directory =
                new ContainerDirectory(self, loop, _ -> true, () -> 1_700_000_000L);
        directory.join((_, channel) -> {
            channels.add(channel);
            return new ToFarHost(channels);
        });
        return directory;
    }

    private record ToFarHost(List<GossipChannel> channels) implements GossipSender {
        @Override
        public void unicast(PeerName destination, byte[] data) {}

        @Override
        public void broadcast(GossipData data) {
            for (byte[] message : data.encode()) {
                assertDoesNotThrow(() -> channels.getLast().onBroadcast(NEAR, message));
            }
        }

        @Override
        public void gossip(GossipData data) {}
    }

    private List<Workload> known() {
        loop.runSeconds(0.1);
        assertEquals(List.of(), near.snapshot().gossiped());
        return far.snapshot().gossiped();
    }

    @Test
    void shouldAnnounceAContainerWhenItIsAttachedRenamedAndEnded() {
        near.attached(ID, "", new Interface(Source.ATTACH, 7, MAC, ADDRESSES));
        assertEquals("", known().getFirst().name());

        near.updated(
                new RuntimeContainer(ID, "db", 7, "h", "", null, LABELS, List.of(), List.of()),
                List.of());
        List<Interface> interfaces = List.of(new Interface(Source.GOSSIP, 0, MAC, ADDRESSES));
        assertEquals(
                List.of(
                        new Workload(
                                ID,
                                Optional.of(NEAR),
                                "",
                                "db",
                                LABELS,
                                interfaces,
                                Optional.empty())),
                known());

        near.ended(ID);
        assertEquals(List.of(), known());
    }

    @Test
    void shouldKeepPodsOffTheChannelOfContainersWhenCniReportsBoth() {
        near.attached("cni:a:eth0", "shop/web", new Interface(Source.CNI, 7, MAC, ADDRESSES));
        near.attached("cni:b:eth0", "podman", new Interface(Source.CNI, 8, MAC, ADDRESSES));

        assertEquals(
                List.of("podman", "shop/web"),
                known().stream().map(Workload::displayName).toList());
        assertEquals(List.of("podman"), farContainers.all().stream().map(Entry::name).toList());
    }

    @Test
    void shouldTakeSingleAddressesWhenAPeerSendsNoBindings() {
        nearContainers.announce(new Entry(ID, "", "db", LABELS, List.of("10.32.0.1")));

        assertEquals(
                List.of(new Interface(Source.GOSSIP, 0, 0, List.of(Cidr.parse("10.32.0.1/32")))),
                known().getFirst().interfaces());
    }
}
