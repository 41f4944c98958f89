package weave.tools.tune;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import weave.tools.support.Plural;
import weave.tools.support.ShellWord;

/** The limits of an EC2 instance. The ena driver counts the packets that exceed each. */
enum Allowance {
    BW_IN("inbound bandwidth", "only an instance type with more bandwidth receives more"),
    BW_OUT("outbound bandwidth", "only an instance type with more bandwidth sends more"),
    PPS("packets per second", "a larger --mtu needs fewer packets; or use a larger instance type"),
    CONNTRACK(
            "tracked connections",
            "the security group tracks each VXLAN source port and sleeve lane, and drops new"
                    + " ones when its table is full. Shorten the network interface's UDP"
                    + " timeouts, or use a larger instance type"),
    LINKLOCAL(
            "packets to the VPC's DNS, metadata and time services",
            "that limit is the same for all instance types, so cache DNS answers on the host");

    private final String subject;
    private final String remedy;

    Allowance(String subject, String remedy) {
        this.subject = subject;
        this.remedy = remedy;
    }

    private String counter() {
        return name().toLowerCase(Locale.ROOT) + "_allowance_exceeded";
    }

    /** The counters that the output of {@code ethtool -S} has, by name. */
    static Map<String, Long> counters(String statistics) {
        Map<String, String> all = EthtoolOutput.features(statistics);
        Map<String, Long> counters = new LinkedHashMap<>();
        for (Allowance allowance : values()) {
            String value = all.getOrDefault(allowance.counter(), "");
            if (value.matches("[0-9]{1,18}")) {
                counters.put(allowance.counter(), Long.valueOf(value));
            }
        }
        return counters;
    }

    static List<Advice> advise(Nic nic) {
        List<Advice> advice = new ArrayList<>();
        for (Allowance allowance : values()) {
            long packets = nic.allowances().getOrDefault(allowance.counter(), 0L);
            if (packets > 0) {
                advice.add(allowance.exceeded(nic, packets));
            }
        }
        return advice;
    }

    private Advice exceeded(Nic nic, long packets) {
        return Advice.manual(
                Topic.ALLOWANCES,
                "EC2 has delayed or dropped %s of %s above its allowance for %s"
                        .formatted(Plural.count(packets, "packet"), nic.name(), subject),
                remedy + ". The counter includes past bursts: check whether it still rises",
                "ethtool -S %s | grep %s".formatted(ShellWord.of(nic.name()), counter()));
    }
}
