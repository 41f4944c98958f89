package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The second attempt of a failed class in {@code tools/check}, and the summary after it. */
class CheckRerunTest {
    /** Stands in for Maven and the kernel lab; `second` is the outcome of each second attempt. */
    private static final String RUNNERS =
            """
            mode=all named=yes since='' hosts=yes excluded_tags=soak second=passes
            mkdir -p tools/target/{failsafe,kernel-lab}-reports tools/src/test/java/weave
            touch tools/src/test/java/weave/{One,Two,Three,Checker,Guard,Variant}IT.java
            printf 'checker Checker\\nguard Guard\\nvariant Variant\\n' >tools/src/check/suites
            report() {
                echo "<testsuite name=\\"$2\\" time=\\"1\\">"
                echo "<testcase name=\\"shouldPass\\" classname=\\"$2\\"/>"
                echo "<testcase name=\\"shouldWork\\" classname=\\"$2\\">"
                case $1 in
                    fails) echo '<failure message="no route" type="Error">trace</failure>' ;;
                    skips) echo '<skipped/>' ;;
                esac
                echo '</testcase></testsuite>'
            }
            maven() {
                local class=${*: -1} reports=tools/target/failsafe-reports
                class=${class#-Dit.test=}
                echo "ran $class"
                [ $second = dies ] || report $second $class >$reports/TEST-$class-$report_suffix.xml
            }
            kernel_tests() {
                echo "ran ${*: -1}"
                report $second ${*: -1} >tools/target/kernel-lab-reports/TEST-process-$1.xml
            }
            failed_on() {
                local file=failsafe-reports/TEST-weave.$2
                case $1 in
                    alone) file+=-alone ;;
                    lab) file=kernel-lab-reports/TEST-process-marked ;;
                esac
                report fails weave.$2 >tools/target/$file.xml
                echo "noise --- daemons of weave.$2: ${3:-healthy}" >>$work/maven.1.log
            }
            """;

    @TempDir Path top;

    @ParameterizedTest
    @ValueSource(strings = {"hosts", "alone", "lab"})
    void shouldPassAndShowTheFirstFailureWhenAClassPassesAlone(String stage) throws Exception {
        assertEquals(
                List.of(
                        "ran weave.OneIT",
                        "test: FLAKY: weave.OneIT passed alone; its first failure: shouldWork: no"
                                + " route",
                        "2 passed, 0 failed, 0 skipped",
                        "status 0"),
                outcome("failed_on " + stage + " OneIT"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"fails", "skips", "dies"})
    void shouldFailWhenTheSecondAttemptDoesNotPass(String second) throws Exception {
        List<String> lines = outcome("second=" + second + "; failed_on hosts OneIT");

        assertEquals("ran weave.OneIT", lines.getFirst());
        assertEquals("status 1", lines.getLast());
        assertTrue(lines.stream().noneMatch(line -> line.contains("FLAKY")), lines::toString);
    }

    @Test
    void shouldPassWhenTwoClassesAreFlaky() throws Exception {
        List<String> lines = outcome("failed_on hosts OneIT; failed_on lab TwoIT");

        assertEquals(2, lines.stream().filter(line -> line.contains("FLAKY")).count());
        assertEquals("status 0", lines.getLast());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "failed_on hosts CheckerIT | it is a checker",
                "failed_on lab GuardIT | it tests a security guard",
                "failed_on hosts VariantIT | it tests a security guard",
                "failed_on hosts OneIT crashed | OneIT: crashed",
                "failed_on hosts OneIT; failed_on alone OneIT hangs | OneIT: hangs",
                "failed_on hosts OneIT; : >$work/maven.1.log | its daemons is unknown",
                "for c in One Two Three; do failed_on hosts ${c}IT; done | at most 2 may be flaky"
            })
    void shouldFailWithoutASecondAttemptWhenNoneIsAllowed(String failures, String reason)
            throws Exception {
        List<String> lines = outcome(failures);

        assertTrue(lines.getFirst().matches("test: not run again: .*" + reason), lines::toString);
        assertTrue(lines.stream().noneMatch(line -> line.startsWith("ran ")), lines::toString);
        assertEquals("status 1", lines.getLast());
    }

    @Test
    void shouldFailWithoutASecondAttemptWhenAUnitTestFails() throws Exception {
        assertEquals(
                List.of(
                        "test: failed: weave.OneTest shouldWork: no route",
                        "1 passed, 1 failed, 0 skipped",
                        "status 1"),
                outcome("failed_on lab OneTest"));
    }

    private List<String> outcome(String failures) throws Exception {
        String script =
                """

                stage() { :; }
                print_classes() { :; }
                print_duration() { :; }
                rerun_failed_classes
                if CI='' summarize; then echo status 0; else echo status 1; fi
                """;
        return CheckScript.runIn(top, RUNNERS + failures + script);
    }
}
