package weave.bench.xdp;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import weave.bench.lab.BenchException;
import weave.bench.lab.CCompiler;
import weave.xdp.socket.CopyMode;

/**
 * Runs the same tasks by a program in C, with a process for each queue. The program is compiled
 * here.
 */
final class LoopInC {
    private static final String PROGRAM = "xdp_loop";

    private final Path program;

    LoopInC() {
        Path folder;
        try {
            folder = Files.createTempDirectory("weavebench-xdp");
        } catch (IOException e) {
            throw new BenchException("cannot create a temporary directory: " + e.getMessage());
        }
        // Deletes the folder also if the measurement is interrupted. Files are deleted in reverse
        // order, so the folder comes first here.
        folder.toFile().deleteOnExit();
        folder.resolve(PROGRAM + ".c").toFile().deleteOnExit();
        folder.resolve(PROGRAM).toFile().deleteOnExit();
        program = compile(folder);
    }

    /**
     * Compiles the program into a folder, which then has the source, too. The compiler must give no
     * warnings.
     */
    static Path compile(Path folder) {
        return CCompiler.compile(LoopInC.class, PROGRAM, folder);
    }

    QueueRun.Result run(XdpBed bed, XdpRace.Plan plan, XdpTask task, int queue, int processor) {
        String said =
                bed.output(
                        List.of(
                                program.toString(),
                                task.label(),
                                bed.device(),
                                Integer.toString(queue),
                                Integer.toString(bed.mapId()),
                                mode(bed.copyMode()),
                                Integer.toString(plan.length()),
                                Integer.toString(processor),
                                Double.toString(plan.seconds()),
                                plan.hugePages() ? "huge" : "small",
                                plan.pollsBusily() ? "busy" : "interrupts",
                                bed.isMultiBuffer() ? "multi" : "single"));
        String[] words = said.strip().split(" ");
        return new QueueRun.Result(Long.parseLong(words[0]), Long.parseLong(words[1]), 0);
    }

    private static String mode(CopyMode mode) {
        return mode.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
