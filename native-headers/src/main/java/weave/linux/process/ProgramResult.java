package weave.linux.process;

import static java.nio.charset.StandardCharsets.UTF_8;

/** How a program ended, and what it wrote until then. The output may contain secrets. */
public final class ProgramResult {
    /** Except with {@code EXITED}, the output is incomplete and there is no exit status. */
    public enum Ending {
        EXITED,
        TIMED_OUT,
        /** Stdout exceeded the limit, and is truncated one byte after it. */
        TOO_LONG
    }

    private final Ending ending;
    private final int status;
    private final byte[] output;
    private final byte[] errors;

    ProgramResult(Ending ending, int status, byte[] output, byte[] errors) {
        this.ending = ending;
        this.status = status;
        this.output = output;
        this.errors = errors;
    }

    public Ending ending() {
        return ending;
    }

    /** The exit status; -1 unless it has {@link Ending#EXITED}. */
    public int status() {
        return status;
    }

    public byte[] outputBytes() {
        return output;
    }

    public String output() {
        return new String(output, UTF_8);
    }

    public String errors() {
        return new String(errors, UTF_8);
    }
}
