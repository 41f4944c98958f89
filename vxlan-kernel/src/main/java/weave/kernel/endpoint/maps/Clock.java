package weave.kernel.endpoint.maps;

import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SCHED_CLS;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_ktime_get_coarse_ns;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_ktime_get_ns;
import static weave.linux.bpf.Register.R0;

import java.util.concurrent.TimeUnit;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.VerifierException;

/** The time of the BPF programs: CLOCK_MONOTONIC in ticks of 2^30 ns, about 1.07 s. */
public final class Clock {
    public static final int SHIFT = 30;

    private Clock() {}

    /** At least as many ticks as a number of seconds. */
    public static int ticks(int seconds) {
        return (int) (TimeUnit.SECONDS.toNanos(seconds) >> SHIFT) + 1;
    }

    /** The JVM's {@code nanoTime} reads the same clock. */
    public static int now() {
        return (int) (System.nanoTime() >> SHIFT);
    }

    /** The seconds until a tick begins, rounded up; negative for an earlier one. */
    public static int secondsUntil(long tick) {
        long nanos = (tick << SHIFT) - System.nanoTime();
        return (int) Math.ceilDiv(nanos, TimeUnit.SECONDS.toNanos(1));
    }

    /** The helper that reads it: the cheap one of Linux 5.11 and later, or else the exact one. */
    public static int findHelper() {
        BpfCode code =
                new BpfAssembler().call(BPF_FUNC_ktime_get_coarse_ns).mov(R0, 0).exit().assemble();
        try (BpfProgram _ = BpfProgram.load("weave_clock", BPF_PROG_TYPE_SCHED_CLS, code)) {
            return BPF_FUNC_ktime_get_coarse_ns;
        } catch (VerifierException unknown) {
            return BPF_FUNC_ktime_get_ns;
        }
    }
}
