package weave.kernel.vxlan;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** A daemon with a password removes the last run's datapath first, also where bpf(2) is missing. */
@Privileged
class WithoutBpfTest {
    private static final int PR_SET_SECCOMP = 22;
    private static final long SECCOMP_MODE_FILTER = 2;
    private static final long BPF_CALL = System.getProperty("os.arch").equals("amd64") ? 321 : 280;

    /** Classic BPF: load the call's number; return ENOSYS for bpf(2); allow the rest. */
    private static final long[] FILTER = {
        0x20,
        BPF_CALL << 32 | 1 << 24 | 0x15,
        (0x0005_0000L | Errno.ENOSYS) << 32 | 0x06,
        0x7fff_0000L << 32 | 0x06
    };

    @AutoClose final NetworkNamespace host = NetworkNamespace.create("host");

    @Test
    void shouldFindNothingToRemoveWhenNoDatapathHasRun() throws Exception {
        assertEquals(0, removeWithoutBpf());
    }

    @Test
    void shouldFailWhenADeviceOfTheDatapathExists() {
        host.ip("link add name vxlan-6784 type vxlan external dstport 6784");

        assertEquals(
                Errno.ENOSYS, assertThrows(LinuxException.class, this::removeWithoutBpf).errno());
    }

    private int removeWithoutBpf() throws Exception {
        return host.call(() -> {
            refuseBpfToThisThread();
            return VxlanDatapath.remove("weave");
        });
    }

    private static void refuseBpfToThisThread() {
        Linker linker = Linker.nativeLinker();
        MethodHandle prctl =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("prctl"),
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
                        Linker.Option.firstVariadicArg(1));
        try (Arena arena = Arena.ofConfined()) {
            long code = arena.allocateFrom(JAVA_LONG, FILTER).address();
            MemorySegment program = arena.allocateFrom(JAVA_LONG, FILTER.length, code);
            assertEquals(0, (int) prctl.invokeExact(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, program));
        } catch (Throwable e) {
            throw new AssertionError("cannot install the seccomp filter", e);
        }
    }
}
