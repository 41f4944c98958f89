package weave.tools.membership;

import java.net.InetAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import weave.gossip.membership.HostIdentity;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.support.http.Body;
import weave.tools.support.http.Routes;
import weave.tools.support.task.Scheduler;

/** Keeps this host's identity and the membership log, and serves the commands that change them. */
public final class MembershipService implements Service {
    public static final String NAME = "membership";

    private static final Body IDENTITY = Body.bytes(1 << 16);

    private final InstantSource clock = InstantSource.system();
    private final NodeConfig config;
    private final MeshRouter mesh;
    private final Executor loop;
    private final Executor disk;
    private final DialAddresses addresses;
    private final LogFile log;
    private final Enrolment enrolment;
    private Supplier<List<InetAddress>> observed = List::of;

    /**
     * @param identity from {@link MemberFiles#readIdentity}
     * @param mesh has not started yet
     */
    public MembershipService(
            NodeConfig config,
            Optional<HostIdentity> identity,
            MeshRouter mesh,
            Executor loop,
            Scheduler scheduler,
            DialAddresses addresses) {
        this.config = config;
        this.mesh = mesh;
        this.loop = loop;
        this.addresses = addresses;
        MemberFiles files = MemberFiles.of(config);
        disk = scheduler.serial();
        log = new LogFile(files.log(), loop);
        enrolment = new Enrolment(config, mesh, log, loop, disk, clock);
        identity.ifPresent(own -> mesh.membership().use(log.load(own, clock)));
    }

    /** Sets the source of this host's addresses beyond a NAT, before the routes are added. */
    public void usePublicAddresses(Supplier<List<InetAddress>> source) {
        observed = source;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void begin(Scheduler scheduler) {
        log.start(scheduler);
    }

    @Override
    public void addRoutes(Routes routes) {
        var members = new MemberRoutes(config, mesh, enrolment, clock);
        var tokens = new TokenRoutes(mesh, enrolment, addresses, observed, loop, disk, clock);
        routes.addForRoot("GET", "/members/identity", Body.FORM, members::host)
                .addForRoot("POST", "/members/identity", IDENTITY, members::install)
                .addForRoot("POST", "/members/revoke", Body.FORM, members::revoke)
                .addForRoot("POST", "/members/promote", Body.FORM, members::promote)
                .addForRoot("POST", "/members/demote", Body.FORM, members::demote)
                .addForRoot("GET", "/members/tokens", Body.FORM, tokens::list)
                .addForRoot("POST", "/members/tokens", Body.FORM, tokens::invite)
                .addForRoot("POST", "/members/withdraw", Body.FORM, tokens::withdraw);
    }

    @Override
    public void close() {
        log.close();
    }
}
