package weave.tools.cni;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.tools.daemon.findings.Finding;

class LoopbackPluginTest {
    @TempDir private Path folder;

    @Test
    void shouldKeepTheOtherPluginWhenItAppearsDuringTheInstallation() throws Exception {
        Path program = Files.writeString(folder.resolve("program"), "ours");
        Path other = Files.writeString(folder.resolve("other"), "other");
        assertTrue(other.toFile().setExecutable(true));
        try (ExecutorService installers = Executors.newFixedThreadPool(2)) {
            for (int round = 0; round < 50; round++) {
                Path plugins = Files.createDirectory(folder.resolve("bin" + round));
                LoopbackPlugin plugin = LoopbackPlugin.in(plugins);
                Callable<Optional<Finding>> supply = () -> plugin.supply(program, true);
                Future<Optional<Finding>> first = installers.submit(supply);
                Future<Optional<Finding>> second = installers.submit(supply);
                while (!first.isDone() && files(plugins).isEmpty()) {
                    Thread.onSpinWait();
                }
                String winner = "other";
                try {
                    Files.createLink(plugin.file(), other);
                } catch (FileAlreadyExistsException _) {
                    winner = "ours";
                }

                assertEquals(Optional.empty(), first.get());
                assertEquals(Optional.empty(), second.get());
                assertEquals(winner, Files.readString(plugin.file()));
                assertEquals(List.of(plugin.file()), files(plugins));
            }
        }
    }

    private static List<Path> files(Path plugins) throws Exception {
        try (Stream<Path> files = Files.list(plugins)) {
            return files.toList();
        }
    }
}
