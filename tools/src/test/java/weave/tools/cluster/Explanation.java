package weave.tools.cluster;

import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import weave.tools.cluster.ConnectionModel.Prediction;

/** The output of {@code weave policy explain} for one port. */
record Explanation(String text) {
    private static final Pattern ALLOWED_BACKEND =
            Pattern.compile("(?m)^  backend (?:.* \\()?([0-9a-f.:]+)\\)?, \\w+/(\\d+): passes$");

    boolean passes() {
        return hasVerdict("passes");
    }

    boolean agreesWith(Probe probe, Prediction prediction) {
        String verdict =
                prediction.neverPasses()
                        ? "does not pass"
                        : prediction.alwaysPasses() ? "passes" : "depends on the backend";
        return hasVerdict(verdict)
                && (probe.service().isEmpty() || allowedBackends().equals(prediction.allowed()));
    }

    boolean hasVerdict(String verdict) {
        return text.lines().findFirst().orElse("").endsWith(": " + verdict);
    }

    private Set<String> allowedBackends() {
        return ALLOWED_BACKEND
                .matcher(text)
                .results()
                .map(match -> match.group(1) + ":" + match.group(2))
                .collect(Collectors.toSet());
    }
}
