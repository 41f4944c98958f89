package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import weave.gossip.membership.JoinToken;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace.Result;

/** A text that tells an operator what to do. A test may take only the steps that it names. */
record Remedy(String text) {
    private static final Path MANUAL = Path.of("../docs/operating/members.md");

    /** The table row of the members' manual that begins with some words. */
    static Remedy inRow(String start) {
        return new Remedy(
                manual().lines()
                        .filter(it -> it.startsWith("| " + start))
                        .findAny()
                        .orElseThrow(() -> new AssertionError("the manual has no row " + start)));
    }

    /** A section of that manual. */
    static Remedy inSection(String heading) {
        return new Remedy(
                Stream.of(manual().split("\n## ", -1))
                        .filter(it -> it.startsWith(heading + "\n"))
                        .findAny()
                        .orElseThrow(
                                () -> new AssertionError("the manual has no section " + heading))
                        .replaceAll("(?<=\\S)\n *(?=\\S)", " "));
    }

    /** Waits for a finding, and returns its remedy. */
    static Remedy ofFinding(Host host, String reason) {
        Await.until(
                () -> reason + " in " + host.get("/status"),
                Host.SOON,
                () -> find(host, reason).isPresent());
        return find(host, reason).orElseThrow();
    }

    /** Fails unless the text has these words. */
    Remedy says(String words) {
        assertTrue(text.contains(words), () -> "'" + words + "' in: " + text);
        return this;
    }

    /** Runs a command of the text, with the arguments that it leaves to the operator. */
    Result run(Host host, String command, String... arguments) {
        says(command);
        String[] words = command.replaceFirst("^weave", Host.WEAVE).split(" ", -1);
        Result result = host.run(Stream.concat(Stream.of(words), Stream.of(arguments)).toList());
        result.orFail();
        return result;
    }

    /** Runs a {@code weave invite} of the text, and returns the token. */
    String token(Host host, String command) {
        String printed = run(host, command).stdout();
        return printed.substring(printed.indexOf(JoinToken.PREFIX)).strip();
    }

    private static Optional<Remedy> find(Host host, String reason) {
        JsonNode report =
                assertDoesNotThrow(() -> new ObjectMapper().readTree(host.get("/report")));
        return report.findParents("Reason").stream()
                .filter(it -> it.path("Reason").asText().equals(reason))
                .map(it -> new Remedy(it.path("Remedy").asText()))
                .findFirst();
    }

    private static String manual() {
        return assertDoesNotThrow(() -> Files.readString(MANUAL));
    }
}
