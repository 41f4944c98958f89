package weave.bench.hosts.agent;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import weave.core.fastdp.FastMtu;
import weave.core.tuning.Tuning;

/** The flags of a temporary daemon. Each host checks them against the allow-list here. */
public final class TuningFlags {
    public static final TuningFlags NONE = new TuningFlags(Map.of());

    /** No flag of weaved: the benchmark supplies a password of its own. */
    public static final String ENCRYPTED = "--encrypted";

    private static final String TRUE = "true";

    private record Rule(String wanted, Predicate<String> accepts) {}

    private static final Rule SWITCH = oneOf(TRUE, "false");
    private static final Map<String, Rule> ALLOWED =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry(ENCRYPTED, oneOf(TRUE)),
                            Map.entry("--batch", range(1, Tuning.BATCH_MAX)),
                            Map.entry("--big-tcp", oneOf("auto", "on", "off")),
                            Map.entry("--busy-poll", range(0, 10_000)),
                            Map.entry("--cpus", cpuList()),
                            Map.entry("--datapath", oneOf("auto", "vxlan", "odp", "xdp", "sleeve")),
                            Map.entry("--direct-routing", SWITCH),
                            Map.entry("--encrypted-datapath", encryptedDatapath()),
                            Map.entry("--flows", SWITCH),
                            Map.entry("--frame-cipher", oneOf("auto", "aes-256-gcm", "secretbox")),
                            Map.entry("--huge-pages", SWITCH),
                            Map.entry("--idle", oneOf("block", "yield", "spin")),
                            Map.entry("--lanes", lanes()),
                            Map.entry("--mtu", range(FastMtu.MIN, FastMtu.MAX)),
                            Map.entry("--no-bypass", SWITCH),
                            Map.entry("--offloads", oneOf("on", "off")),
                            Map.entry("--queues", range(1, Tuning.QUEUES_MAX)),
                            Map.entry("--socket-buffers", range(65_536, 1_073_741_823)),
                            Map.entry(
                                    "--threads", oneOf("auto", "shared", "dedicated", "adaptive")),
                            Map.entry("--xdp-chunk-size", oneOf("2048", "4096")),
                            Map.entry("--xdp-mode", oneOf("zero-copy", "copy", "generic"))));

    private final Map<String, String> values;

    private TuningFlags(Map<String, String> values) {
        this.values = values;
    }

    private static Rule oneOf(String... values) {
        return new Rule(String.join(", ", values), List.of(values)::contains);
    }

    private static Rule range(long min, long max) {
        return new Rule(
                min + " to " + max,
                text ->
                        text.matches("[0-9]{1,10}")
                                && Long.parseLong(text) >= min
                                && Long.parseLong(text) <= max);
    }

    private static Rule lanes() {
        return new Rule("off, or 1 to 16", range(1, 16).accepts.or("off"::equals));
    }

    /** For sleeve alone there is {@code --datapath=sleeve}. */
    private static Rule encryptedDatapath() {
        return new Rule(
                "esp, auto, or auto with a rate, like auto:500M",
                text -> text.matches("esp|auto(:[1-9][0-9]{0,5}(\\.[0-9]{1,3})?[MG])?"));
    }

    private static Rule cpuList() {
        return new Rule("a list such as 2,4-7", text -> text.matches("[0-9][0-9,-]{0,200}"));
    }

    public static TuningFlags of(String... flags) {
        return parse(List.of(flags));
    }

    /**
     * @throws IllegalArgumentException for a flag that is not allowed; the message never has its
     *     value, which may be a password
     */
    public static TuningFlags parse(List<String> flags) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String flag : flags) {
            String[] parts = flag.split("=", 2);
            Rule rule = ALLOWED.get(parts[0]);
            if (rule == null) {
                throw new IllegalArgumentException(refusal(parts[0]));
            }
            String value = parts.length == 2 ? parts[1] : TRUE;
            if (!rule.accepts.test(value)) {
                String fault = parts.length == 2 ? " has an invalid value" : " needs =<value>";
                throw new IllegalArgumentException(parts[0] + fault + "; want " + rule.wanted);
            }
            values.put(parts[0], value);
        }
        return new TuningFlags(values);
    }

    private static String refusal(String name) {
        if (name.contains("password")) {
            return "use " + ENCRYPTED + " instead of a password";
        }
        return name.matches("--[a-z-]{1,30}")
                ? name + " is not allowed; want " + String.join(", ", ALLOWED.keySet())
                : "want flags in the form --flag or --flag=value";
    }

    /** These flags, overridden by others. */
    public TuningFlags with(TuningFlags others) {
        Map<String, String> all = new LinkedHashMap<>(values);
        all.putAll(others.values);
        return new TuningFlags(all);
    }

    /** Those of these flags that the others do not have with the same value. */
    public TuningFlags without(TuningFlags others) {
        Map<String, String> rest = new LinkedHashMap<>(values);
        rest.entrySet().removeAll(others.values.entrySet());
        return new TuningFlags(rest);
    }

    public Set<String> names() {
        return Set.copyOf(values.keySet());
    }

    public String value(String name, String otherwise) {
        return values.getOrDefault(name, otherwise);
    }

    public boolean isOn(String name) {
        return TRUE.equals(values.get(name));
    }

    public boolean isXdp() {
        return "xdp".equals(values.get("--datapath"));
    }

    public boolean isUserSpace() {
        return isXdp() || "sleeve".equals(values.get("--datapath"));
    }

    /** Daemons that encrypt in the kernel to the same host share one IPsec policy. */
    boolean usesEsp() {
        return isOn(ENCRYPTED) && !isUserSpace();
    }

    /** How a daemon with these flags affects any host's other traffic. */
    public Optional<String> disruption() {
        if (isXdp()) {
            return Optional.of(
                    "attaches an XDP program to the NIC, which may drop the link for seconds");
        }
        return "on".equals(values.get("--big-tcp"))
                ? Optional.of("raises the NIC's GSO and GRO limits, also for other traffic")
                : Optional.empty();
    }

    /** Whether such a daemon would distort the others' figures even while it is idle. */
    public boolean isExclusive() {
        return disruption().isPresent() || usesEsp() || !value("--idle", "block").equals("block");
    }

    public List<String> list() {
        List<String> flags = new ArrayList<>();
        values.forEach((name, value) -> flags.add(value.equals(TRUE) ? name : name + "=" + value));
        return flags;
    }

    @Override
    public String toString() {
        return values.isEmpty() ? "the defaults" : String.join(" ", list());
    }
}
