package weave.tools.policy;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.Workload;
import weave.tools.daemon.config.Arguments;

/**
 * The operator's settings for source verification. Exemptions go by namespace and name, because an
 * image can set labels and a pod's author annotations.
 *
 * @param isStrict whether containers are also denied the addresses that have no owner
 * @param exemptions match {@code namespace/name} of the workloads that may use any source
 */
public record SourceRules(boolean isStrict, List<Pattern> exemptions) {
    public static final String STRICT_FLAG = "--strict-sources";
    public static final String EXEMPT_FLAG = "--source-exempt";

    private static final Pattern ITEM = Pattern.compile("([a-z0-9*-]+/)?[A-Za-z0-9_.*-]+");

    /**
     * @param lists comma-separated names and {@code namespace/name} items, with {@code *}
     * @throws weave.tools.daemon.config.UsageException if an item is neither
     */
    static SourceRules parse(boolean isStrict, List<String> lists) {
        return new SourceRules(
                isStrict, Arguments.split(lists).stream().map(SourceRules::pattern).toList());
    }

    private static Pattern pattern(String item) {
        if (!ITEM.matcher(item).matches()) {
            throw Arguments.wrong(
                    EXEMPT_FLAG, item, "a name or <namespace>/<name>, with * as a wildcard");
        }
        String full = item.contains("/") ? item : PolicyControl.DEFAULT_NAMESPACE + "/" + item;
        return Pattern.compile(
                Stream.of(full.split("\\*+", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining("[^/]*")));
    }

    boolean exempts(Workload workload) {
        return exemptions.stream().anyMatch(one -> one.matcher(workload.fullName()).matches());
    }
}
