package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script that names a build, in a repository of one commit. */
class BuildVersionTest {
    private static final String VERSION = "tools/src/main/build/version 1.2.3";

    @TempDir Path folder;
    private String expected;

    @BeforeEach
    void commit() throws Exception {
        run(
                """
                mkdir -p tools/src/main/build && cp "$1/.gitattributes" .
                cp "$1/tools/src/main/build/version" tools/src/main/build
                echo '$Format:%ct %H$' >tools/src/main/build/archived-commit
                git init -q && git add .
                GIT_COMMITTER_DATE=2025-01-02T03:04:05+01:00 \
                    git -c user.name=test -c user.email=test@localhost commit -qm test
                """);
        expected = "1.2.3+20250102020405." + run("git rev-parse HEAD").substring(0, 8);
    }

    @Test
    void shouldNameTheCommitWhenBuiltFromACloneOrAnArchive() throws Exception {
        assertEquals(expected, run("TZ=Asia/Tokyo " + VERSION));
        assertEquals(expected, run("git archive --prefix=a/ HEAD | tar -x; a/" + VERSION));
    }

    @Test
    void shouldNameNoCommitWhenTheTreeIsACopyInsideAnotherRepository() throws Exception {
        assertEquals("1.2.3", run("mkdir copy && cp -r tools copy && copy/" + VERSION));
    }

    private String run(String script) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-ec", script, "sh", TidyTest.top().toString())
                        .directory(folder.toFile())
                        .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output.strip();
    }
}
