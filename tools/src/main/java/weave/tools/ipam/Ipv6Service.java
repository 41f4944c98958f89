package weave.tools.ipam;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipv6Mapping;
import weave.gossip.ipam.PrefixChannel;
import weave.gossip.ipam.PrefixChannel.Announcement;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AddressTwins;

/** Reports what keeps this host's containers from reaching others over IPv6. */
public final class Ipv6Service implements Service {
    public static final String NAME = "ipv6";

    private final AddressPool pool;
    private final MeshRouter mesh;
    private final Optional<Cidr> prefix;
    private final Optional<String> obstacle;
    private final PrefixChannel channel;

    /** Joins a mesh that is about to start. */
    public Ipv6Service(AddressPool pool, NodeConfig node, MeshRouter mesh) {
        this.pool = pool;
        this.mesh = mesh;
        this.prefix = pool.ipv6().prefix();
        this.obstacle = AddressTwins.obstacle(node.mtu());
        this.channel = new PrefixChannel(this::announcement, this::isCurrent);
        mesh.registerChannel(PrefixChannel.NAME, channel);
    }

    private Optional<Announcement> announcement() {
        return prefix.map(own -> new Announcement(mesh.name(), mesh.peers().self().uid(), own));
    }

    private boolean isCurrent(Announcement one) {
        return mesh.peers().find(one.peer()).filter(peer -> peer.uid() == one.uid()).isPresent();
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        prefix.flatMap(this::unavailable).ifPresent(findings::add);
        Set<Cidr> seen = new HashSet<>(prefix.stream().toList());
        for (Announcement other : channel.current()) {
            if (seen.add(other.prefix())) {
                findings.add(mismatch(other));
            }
        }
        return findings;
    }

    private Optional<Finding> unavailable(Cidr own) {
        Optional<String> misfit =
                pool.range()
                        .flatMap(range -> Ipv6Mapping.objection(own, range))
                        .map("want "::concat);
        return obstacle.or(() -> misfit)
                .map(reason ->
                        new Finding(
                                Reasons.IPV6_UNAVAILABLE,
                                pool.ipv6().isOnly()
                                        ? Finding.Severity.FAIL
                                        : Finding.Severity.WARN,
                                own.toString(),
                                "containers get no IPv6 address: " + reason,
                                "correct that, or remove --ipv6-prefix"));
    }

    private Finding mismatch(Announcement other) {
        String nickname = mesh.peers().find(other.peer()).orElseThrow().nickName();
        return Finding.warn(
                Reasons.IPV6_PREFIX_MISMATCH,
                other.prefix().toString(),
                "%s(%s) has the IPv6 prefix %s, and this host has %s"
                        .formatted(
                                other.peer(),
                                nickname,
                                other.prefix(),
                                prefix.map(Cidr::toString).orElse("none")),
                "set the same --ipv6-prefix on every host");
    }
}
