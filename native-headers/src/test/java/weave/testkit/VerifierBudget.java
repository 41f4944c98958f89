package weave.testkit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;

/** Keeps BPF programs far from the verifier's limit, because its count varies between kernels. */
public final class VerifierBudget {
    private static final int INSTRUCTIONS = 100_000;

    private VerifierBudget() {}

    /**
     * @param fdinfo the files of a process that holds programs; they have counts since Linux 5.16
     */
    public static void assertKept(String fdinfo) {
        assertTrue(fdinfo.contains("prog_type:"), "the process holds no BPF program");
        List<Integer> counts =
                fdinfo.lines()
                        .filter(line -> line.startsWith("verified_insns:"))
                        .map(line -> Integer.valueOf(line.replaceAll("\\D", "")))
                        .toList();
        counts.stream()
                .max(Integer::compare)
                .ifPresent(most -> System.out.println("most verified instructions: " + most));
        assertTrue(
                counts.stream().allMatch(count -> count <= INSTRUCTIONS),
                "the verifier processed more than " + INSTRUCTIONS + " instructions: " + counts);
    }

    public static void assertKeptByThisProcess() throws IOException {
        assertKept(OpenPrograms.fdinfo());
    }
}
