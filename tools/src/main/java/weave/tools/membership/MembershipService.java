package weave.tools.membership;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.Membership;
import weave.gossip.membership.Roster;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.report.Report;
import weave.tools.support.http.Body;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.task.Scheduler;

/** Keeps this host's identity and the membership log, and serves the commands that change them. */
public final class MembershipService implements Service {
    public static final String NAME = "membership";

    private static final Logger LOG = System.getLogger("weaved");
    private static final Body IDENTITY = Body.bytes(1 << 16);

    private final InstantSource clock = InstantSource.system();
    private final NodeConfig config;
    private final MeshRouter mesh;
    private final Executor loop;
    private final Executor disk;
    private final DialAddresses addresses;
    private final MemberStore store;
    private final Enrolment enrolment;
    private final LastSeen seen;
    private final IdentityWatch watch;
    private Supplier<List<InetAddress>> observed = List::of;

    // Used on the control loop.
    private Optional<Membership> followed = Optional.empty();
    private Roster roster;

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
        store = new MemberStore(files, loop, clock);
        enrolment = new Enrolment(config, mesh, store, loop, disk, clock);
        seen = new LastSeen(files.lastSeen(), config.nickname(), mesh, loop, clock);
        watch = new IdentityWatch(new IdentityFile(config.identity().file()), scheduler);
        mesh.membership().onChange(this::changed);
        identity.ifPresent(own -> mesh.membership().use(store.load(own)));
    }

    private void changed() {
        Membership own = mesh.membership().current().orElseThrow();
        if (followed.equals(Optional.of(own))) {
            RosterChanges.between(roster, own).forEach(line -> LOG.log(Level.INFO, line));
        } else {
            own.useNickNames(seen::nickNameOf);
            LOG.log(
                    Level.INFO,
                    "This host is in network %s; its role: %s"
                            .formatted(
                                    own.identity().network().abbreviated(),
                                    MemberNames.ownRole(own)));
        }
        followed = Optional.of(own);
        roster = own.roster();
        watch.expect(own.identity());
        seen.rosterChanged();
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
        store.start(scheduler);
        seen.start(scheduler);
    }

    @Override
    public void addRoutes(Routes routes) {
        var members = new MemberRoutes(config, mesh, enrolment, seen, clock);
        var tokens = new TokenRoutes(mesh, enrolment, addresses, observed, loop, disk, clock);
        var departure = new DepartureRoutes(mesh);
        routes.addForRoot("GET", "/members", Body.FORM, members::list)
                .addForRoot("GET", "/members/records", Body.FORM, members::records)
                .addForRoot("GET", "/members/identity", Body.FORM, members::host)
                .addForRoot("POST", "/members/identity", IDENTITY, members::install)
                .addForRoot("POST", "/members/revoke", Body.FORM, members::revoke)
                .addForRoot("POST", "/members/promote", Body.FORM, members::promote)
                .addForRoot("POST", "/members/demote", Body.FORM, members::demote)
                .add("GET", "/members/departure", departure::warning)
                .add("POST", "/members/departure", departure::announce)
                .addForRoot("GET", "/members/tokens", Body.FORM, tokens::list)
                .addForRoot("POST", "/members/tokens", Body.FORM, tokens::invite)
                .addForRoot("POST", "/members/withdraw", Body.FORM, tokens::withdraw);
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(new MembershipMetrics(this::section));
    }

    @Override
    public Report addTo(Report report) {
        return section().map(report::with).orElse(report);
    }

    private Optional<MembershipReport> section() {
        return followed.map(own -> MembershipReport.of(own, seen));
    }

    @Override
    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        if (followed.isPresent()) {
            findings.addAll(MembershipFindings.of(followed.get(), mesh.membership()));
            findings.addAll(OpenHosts.of(followed.get(), mesh).findings());
            watch.finding().filter(_ -> !enrolment.isChanging()).ifPresent(findings::add);
            store.finding().ifPresent(findings::add);
        }
        return findings;
    }

    @Override
    public void close() {
        watch.close();
        store.close();
        seen.close();
    }
}
