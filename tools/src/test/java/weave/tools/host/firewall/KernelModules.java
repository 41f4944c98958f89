package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import weave.testkit.Await;

/** Removes modules from the kernel lab's guest, for one test. */
public final class KernelModules implements AfterEachCallback {
    /** The modules of iptables-legacy's tables. */
    public static final String LEGACY = "ip6?_tables|ip6?table_.*";

    /** What RHEL 10 has in kernel-modules-extra, as far as weaved uses it. */
    public static final String EXTRA = "nft_compat|xt_.*|br_netfilter|" + LEGACY;

    private static final String MOVED = ".removed";

    private final List<Path> removed = new ArrayList<>();

    /**
     * Unloads the modules, and moves their files away.
     *
     * @param names a regular expression
     */
    public void remove(String names) throws IOException {
        assertNotNull(System.getenv("WEAVED_KERNEL_LAB"), "only in the kernel lab");
        Path kernel = Path.of("/lib/modules", System.getProperty("os.version"));
        for (String line : Files.readAllLines(kernel.resolve("modules.dep"))) {
            Path file = kernel.resolve(line.substring(0, line.indexOf(':')));
            if (file.getFileName().toString().matches("(" + names + ")\\.ko")) {
                Files.move(file, Path.of(file + MOVED));
                removed.add(file);
            }
        }
        // The namespaces of earlier tests release their modules in the background.
        Await.until(
                () -> "unloaded: " + loaded(names),
                Duration.ofMinutes(2),
                () -> unload(loaded(names)));
    }

    private static List<String> loaded(String names) {
        return Commands.run(List.of("cat", "/proc/modules"), "")
                .lines()
                .map(line -> line.substring(0, line.indexOf(' ')))
                .filter(name -> name.matches(names))
                .toList();
    }

    /** Returns whether there were none. */
    private static boolean unload(List<String> modules) {
        if (!modules.isEmpty()) {
            Commands.run(List.of("sh", "-c", "rmmod " + String.join(" ", modules) + "; true"), "");
        }
        return modules.isEmpty();
    }

    /** Puts the files back, as installing their package does. */
    public void install() throws IOException {
        for (Path file : removed) {
            Files.move(Path.of(file + MOVED), file);
        }
        removed.clear();
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        install();
    }
}
