package weave.tools.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.Workload;
import weave.tools.daemon.config.Arguments;
import weave.tools.policy.file.PolicyNamespaces;

/**
 * The operator's settings for source verification. Exemptions go by namespace and name, because an
 * image can set labels and a pod's author annotations.
 *
 * @param isStrict whether containers are also denied the addresses that have no owner
 * @param exemptions match {@code namespace/name} of the workloads that may use any source
 * @param ports match the names of the bridge's ports whose guests may use any source
 */
public record SourceRules(boolean isStrict, List<Pattern> exemptions, List<Pattern> ports) {
    public static final String STRICT_FLAG = "--strict-sources";
    public static final String EXEMPT_FLAG = "--source-exempt";

    /** Marks an item that exempts no workload, whose name another account could choose. */
    static final String PORT_PREFIX = "port:";

    private static final Pattern ITEM = Pattern.compile("([a-z0-9*-]+/)?[A-Za-z0-9_.*-]+");
    private static final Pattern PORT_ITEM = Pattern.compile(PORT_PREFIX + "[^\\s/:]{1,15}");

    /**
     * @param lists comma-separated items with {@code *} as a wildcard: {@code namespace/name},
     *     {@code port:name}, or a name alone for both a container and a port
     * @throws weave.tools.daemon.config.UsageException if an item is none of these
     */
    static SourceRules parse(boolean isStrict, List<String> lists) {
        List<Pattern> workloads = new ArrayList<>();
        List<Pattern> ports = new ArrayList<>();
        for (String item : Arguments.split(lists)) {
            if (PORT_ITEM.matcher(item).matches()) {
                ports.add(pattern(item.substring(PORT_PREFIX.length())));
            } else if (!ITEM.matcher(item).matches()) {
                throw Arguments.wrong(
                        EXEMPT_FLAG,
                        item,
                        "a name, <namespace>/<name> or port:<interface>, with * as a wildcard");
            } else if (item.contains("/")) {
                workloads.add(pattern(item));
            } else {
                workloads.add(pattern(PolicyNamespaces.DEFAULT + "/" + item));
                ports.add(pattern(item));
            }
        }
        return new SourceRules(isStrict, List.copyOf(workloads), List.copyOf(ports));
    }

    private static Pattern pattern(String glob) {
        return Pattern.compile(
                Stream.of(glob.split("\\*+", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining("[^/]*")));
    }

    boolean exemptsPort(String name) {
        return ports.stream().anyMatch(one -> one.matcher(name).matches());
    }

    boolean exempts(Workload workload) {
        return exemptions.stream().anyMatch(one -> one.matcher(workload.fullName()).matches());
    }
}
