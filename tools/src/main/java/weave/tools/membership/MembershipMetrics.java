package weave.tools.membership;

import java.util.Optional;
import java.util.function.Supplier;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** The series of a member. */
public final class MembershipMetrics implements MetricGroup {
    private final Series members =
            Series.gauge(
                    "weave_members",
                    "Keys in the membership log, by role: administrator, member or former.",
                    "role");
    private final Series reachable =
            Series.gauge(
                    "weave_members_reachable", "Members in the mesh now, including this host.");
    private final Series logBytes =
            Series.gauge(
                    "weave_membership_log_bytes",
                    "Size of the membership log. At 7 MiB no more hosts can join.");

    private final Supplier<Optional<MembershipReport>> report;

    public MembershipMetrics(Supplier<Optional<MembershipReport>> report) {
        this.report = report;
    }

    @Override
    public String title() {
        return "Members";
    }

    @Override
    public void collect(Samples samples) {
        report.get()
                .ifPresent(now -> {
                    samples.add(members, now.administrators(), "administrator");
                    samples.add(members, now.members() - now.administrators(), "member");
                    samples.add(members, now.former(), "former");
                    samples.add(reachable, now.reachable());
                    samples.add(logBytes, now.logBytes());
                });
    }
}
