package weave.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Ends;
import weave.bench.carrier.External;
import weave.bench.carrier.KernelVxlan;
import weave.bench.carrier.RawVeth;
import weave.bench.lab.BenchException;
import weave.bench.lab.Commands;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.traffic.Daemons;
import weave.bench.traffic.Figures;
import weave.bench.traffic.Probe;
import weave.testkit.Alone;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** A comparison in its small form, the kernel's VXLAN in our place. */
@Privileged
class ComparisonTest {
    /** Two bridges joined by the hosts' cable itself. */
    private static final String BRIDGES =
            """
            set -e
            join() {
                ip -n $1 link add br1 type bridge
                ip -n $1 link set br1 up
                ip -n $1 link set $WEAVE_BENCH_UPLINK master br1
                ip -n $1 link add box type veth peer name eth0 netns $2
                ip -n $1 link set box master br1 up
                ip -n $2 addr add $3 dev eth0
                ip -n $2 link set eth0 up
            }
            join $WEAVE_BENCH_HOST1 $WEAVE_BENCH_BOX1 $WEAVE_BENCH_BOX1_CIDR
            join $WEAVE_BENCH_HOST2 $WEAVE_BENCH_BOX2 $WEAVE_BENCH_BOX2_CIDR
            """;

    private static final class Broken implements Carrier {
        @Override
        public String name() {
            return "broken";
        }

        @Override
        public List<String> programs() {
            return List.of();
        }

        @Override
        public Ends up(Lab lab) {
            throw new BenchException("broken: as always");
        }
    }

    @Alone
    @Soak
    @Test
    void shouldMeasureEverythingSideBySide() {
        Plan plan = new Plan(1, 0, 1, 1, Plan.MEASURES, List.of(64, 9000), 1500, 0.5);
        Outcome outcome =
                new Comparison(
                                plan,
                                List.of(new KernelVxlan()),
                                List.of(
                                        new RawVeth(),
                                        new External("bridged", BRIDGES),
                                        new Broken()),
                                Schedule.ALL,
                                _ -> {})
                        .run();
        assertEquals(List.of("not measured: broken: as always"), outcome.notes());
        String ratios =
                outcome.ratios().stream()
                        .map(ratio -> ratio.ours() + "/" + ratio.reference() + " " + ratio.metric())
                        .collect(Collectors.joining("\n"));
        for (String reference : List.of("raw-veth", "bridged")) {
            for (String metric :
                    List.of(
                            "tcp",
                            "tcp-8",
                            "tcp-cpu",
                            "udp-64",
                            "udp-9000",
                            "latency-p50",
                            "loaded-p99.9",
                            "connections")) {
                assertTrue(ratios.contains("kernel-vxlan/" + reference + " " + metric), ratios);
            }
        }
        outcome.ratios().forEach(ratio -> assertTrue(ratio.spread().median() > 0, ratio + ""));
        outcome.figures().forEach(figure -> assertEquals(1, figure.values().size()));
        assertNothingLeft();
    }

    @Test
    void shouldLeaveNothingWhenOursDoesNotComeUp() {
        Plan plan = new Plan(1, 0, 1, 1, List.of("latency"), List.of(), 1500, 0);
        Comparison comparison =
                new Comparison(
                        plan,
                        List.of(new RawVeth(), new Broken()),
                        List.of(),
                        Schedule.ALL,
                        _ -> {});
        assertEquals(
                "broken: as always",
                assertThrows(BenchException.class, comparison::run).getMessage());
        assertNothingLeft();
    }

    private static void assertNothingLeft() {
        String own = Namespace.PREFIX + ProcessHandle.current().pid() + "-";
        assertFalse(Commands.output("ip", "netns", "list").contains(own));
    }

    /** Notes who stands still while somebody is measured. */
    private static final class StateProbe implements Probe {
        private static final String NAME = "states";
        private final Set<Long> known = new HashSet<>();
        private final List<String> seen = new ArrayList<>();

        @Override
        public String name() {
            return NAME;
        }

        @Override
        public double seconds() {
            return 0;
        }

        @Override
        public void measure(Ends ends, Daemons daemons, Figures into) {
            known.addAll(daemons.pids());
            for (long pid : known) {
                String state = Commands.output("ps", "-o", "state=", "-p", "" + pid).strip();
                boolean isMeasured = daemons.pids().contains(pid);
                seen.add(
                        (isMeasured ? "measured: " : "other: ")
                                + (state.equals("T") ? "still" : "runs"));
            }
        }
    }

    /** Somebody who looks for work all the time would take a processor from whoever is measured. */
    @Test
    void shouldHaveNobodyRunButWhoIsMeasured() {
        List<String> seen = states(true);
        assertEquals(Set.of("measured: runs", "other: still"), Set.copyOf(seen));
        assertEquals(4, seen.stream().filter("measured: runs"::equals).count());
    }

    @Test
    void shouldSuspendNoCarrierWhenNonePolls() {
        assertEquals(Set.of("measured: runs", "other: runs"), Set.copyOf(states(false)));
    }

    /** Rotating the order would give three orders, in which each carrier follows the same one. */
    @Test
    void shouldUseMoreOrdersThanRotationsWhenThereAreManyRounds() {
        Map<String, String> orders = new HashMap<>();
        new Comparison(
                        new Plan(31, 0, 0, 1, List.of(), List.of(), 1500, 0),
                        Stream.of("a", "b", "c")
                                .<Carrier>map(name -> new External(name, BRIDGES))
                                .toList(),
                        List.of(),
                        schedule(new StateProbe(), false),
                        line -> {
                            String[] parts = line.split(": ", 2);
                            if (line.startsWith("round ")) {
                                orders.merge(parts[0], parts[1].substring(0, 1), String::concat);
                            }
                        })
                .run();
        assertEquals(31, orders.size());
        assertEquals(Set.of("abc", "acb", "bac", "bca", "cab", "cba"), Set.copyOf(orders.values()));
    }

    private static List<String> states(boolean mayPoll) {
        String daemon = BRIDGES + "ip netns exec $WEAVE_BENCH_HOST1 sleep 600 & sleep 0.2\n";
        StateProbe states = new StateProbe();
        new Comparison(
                        new Plan(2, 0, 0, 1, List.of(), List.of(), 1500, 0.5),
                        List.of(new External("busy", daemon)),
                        List.of(new External("other", daemon)),
                        schedule(states, mayPoll),
                        _ -> {})
                .run();
        return states.seen;
    }

    private static Schedule schedule(Probe probe, boolean mayPoll) {
        return new Schedule() {
            @Override
            public boolean includes(String carrier, String name) {
                return true;
            }

            @Override
            public boolean mayPollWhenIdle(String carrier) {
                return mayPoll;
            }

            @Override
            public List<Probe> furtherProbes() {
                return List.of(probe);
            }
        };
    }
}
