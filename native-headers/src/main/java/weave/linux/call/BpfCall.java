package weave.linux.call;

import java.lang.invoke.MethodHandle;

/** Calls {@code bpf(2)}, for which the C library has no function of its own. */
public final class BpfCall {
    /** The number of {@code bpf(2)} for {@code syscall(2)}. */
    private static final long NUMBER = number(System.getProperty("os.arch"));

    private static final MethodHandle SYSCALL = Downcalls.withErrno("syscall", 4, 1);

    private BpfCall() {}

    /**
     * {@code bpf(2)}; what it returns depends on the command.
     *
     * @param attributes the address of the part of {@code union bpf_attr} that the command wants
     * @param size the length of that part in bytes; the kernel takes all bytes after it for zeros
     */
    public static int bpf(CallState state, int command, long attributes, int size) {
        try {
            return state.resultOf(
                    (long)
                            SYSCALL.invokeExact(
                                    state.captured,
                                    NUMBER,
                                    (long) command,
                                    attributes,
                                    (long) size));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** For a value of the property {@code os.arch}. */
    static long number(String architecture) {
        return architecture.equals("amd64") ? 321 : 280;
    }
}
