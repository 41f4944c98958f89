package weave.tools.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.core.policy.ClusterRule;
import weave.core.policy.Direction;
import weave.core.policy.DomainPattern;
import weave.core.policy.Peer;
import weave.core.policy.Policies;
import weave.core.policy.PolicyRule;
import weave.core.policy.Selector;
import weave.core.policy.Workload;
import weave.kernel.endpoint.DomainStatus;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.report.PolicyState;

final class DomainWatchTest {
    private static final int PORT = 7;
    private static final AddressPrefix SERVER = Texts.addresses("192.0.2.53").getFirst();
    private static final Workload WEB =
            new Workload("default", "web", Map.of(), Texts.addresses("10.32.0.1"), List.of());

    private DomainStatus status = DomainStatus.UNUSED;
    private long nanos;
    private int reads;
    private final DomainWatch watch =
            new DomainWatch(
                    () -> {
                        reads++;
                        return status;
                    },
                    () -> nanos);

    private static PolicyState withNames() {
        Peer name = new Peer.Domain(DomainPattern.of("example.com"));
        ClusterRule rule =
                new ClusterRule(
                        "names",
                        "egress[0]",
                        Selector.ALL,
                        Optional.empty(),
                        Direction.EGRESS,
                        ClusterRule.Action.ACCEPT,
                        new PolicyRule(List.of(name), List.of()));
        Policies policies = new Policies(List.of(rule), List.of(), List.of(), Map.of());
        return new PolicyState(
                policies,
                Map.of(PORT, WEB),
                List.of(WEB),
                List.of(),
                List.of(),
                Optional.empty(),
                1);
    }

    private void count(long each) {
        var counts = new DomainStatus.Counts(each, each, Optional.of(SERVER), each, each, each);
        status = new DomainStatus(Optional.empty(), Map.of(PORT, counts));
        watch.poll();
    }

    private List<String> reasons() {
        return watch.findings().stream().map(Finding::reason).toList();
    }

    @Test
    void shouldReadNothingWhenNoRuleHasADomainName() {
        watch.follow(PolicyState.NONE, Set.of());
        watch.poll();

        assertEquals(0, reads);
    }

    @Test
    void shouldReportOnlyRecentIncreasesWhenCountersAreInherited() {
        watch.follow(withNames(), Set.of());
        count(5);
        assertEquals(List.of(), reasons());

        count(7);
        assertEquals(
                List.of("ResolverUntrusted", "DnsAnswerIncomplete", "DomainAddressesEvicted"),
                reasons());
        count(1);
        assertEquals(3, watch.totals().get(DomainWatch.Counter.LEARNED));

        nanos += Duration.ofMinutes(11).toNanos();
        count(1);
        assertEquals(List.of(), reasons());
    }

    @Test
    void shouldClearFindingsAtOnceWhenTheirCauseIsRemoved() {
        watch.follow(PolicyState.NONE, Set.of());
        watch.follow(withNames(), Set.of());
        count(1);

        watch.follow(withNames(), Set.of(SERVER));
        assertEquals(List.of("DnsAnswerIncomplete", "DomainAddressesEvicted"), reasons());
        watch.follow(PolicyState.NONE, Set.of());
        assertEquals(List.of(), reasons());
    }

    @Test
    void shouldSayWhyWhenTheKernelCannotLearn() {
        status = new DomainStatus(Optional.of("no bpf_loop"), Map.of());
        watch.follow(withNames(), Set.of());
        watch.poll();

        assertEquals(List.of("DomainNamesUnsupported"), reasons());
        watch.follow(PolicyState.NONE, Set.of());
        assertEquals(List.of(), reasons());
    }
}
