package weave.linux.bpf;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The Java source lines that wrote each instruction of a program.
 *
 * @param traces one for each instruction; they are decoded only after an error
 */
record SourceMap(List<Throwable> traces) {
    /** An instruction in the verifier's trace, or one that its control flow check names. */
    private static final Pattern INSTRUCTION =
            Pattern.compile("^(\\d{1,7}): \\([0-9a-f]{2}\\)|(?:unreachable|from) insn (\\d{1,7})");

    /** The innermost files are often helpers that many places share. */
    private static final int FILES = 3;

    /** Describes the last instruction that a verifier log names; "" if it names none. */
    String locate(String log) {
        for (String line : log.lines().toList().reversed()) {
            Matcher named = INSTRUCTION.matcher(line);
            if (named.find()) {
                int index = Integer.parseInt(named.group(named.group(1) != null ? 1 : 2));
                return index < traces.size() ? describe(index) : "";
            }
        }
        return "";
    }

    private String describe(int index) {
        Set<String> files = new HashSet<>();
        return Arrays.stream(traces.get(index).getStackTrace())
                .dropWhile(SourceMap::isAssembler)
                .filter(frame -> files.add(frame.getFileName()))
                .limit(FILES)
                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                .collect(Collectors.joining(" < ", "instruction " + index + ", written at ", ""));
    }

    private static boolean isAssembler(StackTraceElement frame) {
        return frame.getClassName().equals(BpfAssembler.class.getName())
                || frame.getClassName().equals(ComputingAssembler.class.getName());
    }
}
