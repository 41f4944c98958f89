package weave.tools.released;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The reason codes with which the sources create findings. */
final class ReasonCodes {
    private static final Pattern CREATION =
            Pattern.compile(
                    "new (\\w+\\.)*(Finding|FindingReport|IpamProblem)\\b|Finding\\.(warn|fail)");

    /** Other ways to create a finding, which the search does not follow. */
    private static final Pattern INDIRECT =
            Pattern.compile(
                    "(Finding|FindingReport|IpamProblem)::(new|warn|fail)\\b"
                            + "|import static [\\w.]+\\.Finding\\.(warn|fail)");

    /** The code of another finding, or of one in the daemon's report. */
    private static final String COPY = ".*\\.reason\\(\\)|.*\\.field\\(\"Reason\"\\)\\.text\\(\\)";

    private ReasonCodes() {}

    static List<String> all() {
        return createdBy(CREATION.pattern());
    }

    /** The codes in the calls that match this regular expression. */
    static List<String> createdBy(String callee) {
        JavaSource.Calls calls =
                new JavaSource.Calls(
                        Pattern.compile("(\\w+\\.)*(" + callee + ")").asMatchPredicate(),
                        Pattern.compile(COPY).asMatchPredicate());
        List<String> codes = new ArrayList<>();
        for (JavaSource source : JavaSource.ALL) {
            String text = source.text();
            if (text.contains("Finding") || text.contains("IpamProblem")) {
                assertFalse(
                        INDIRECT.matcher(text).find(),
                        source.file() + ": create findings by a qualified call");
                if (CREATION.matcher(text).find()) {
                    codes.addAll(source.namesIn(calls));
                }
            }
        }
        return codes;
    }
}
