package weave.linux.sodium;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static weave.linux.library.SharedLibrary.unreachable;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;

/**
 * {@code crypto_aead_aegis128l} of {@code <sodium.h>}, which libsodium has since 1.0.19. The
 * functions only compute, for microseconds, so they are linked as {@code critical}. Addresses are
 * not checked; the caller has done so.
 */
public final class Aegis128L {
    public static final int KEY_LENGTH = 16;
    public static final int NONCE_LENGTH = 16;
    public static final int TAG_LENGTH = 32;

    private static final long NULL = 0;

    private static final MethodHandle SEAL = link("crypto_aead_aegis128l_encrypt_detached", 10);
    private static final MethodHandle OPEN = link("crypto_aead_aegis128l_decrypt_detached", 9);

    private Aegis128L() {}

    /**
     * Whether the library has the cipher, so that {@link #seal} and {@link #open} may be called.
     */
    public static boolean isPresent() {
        return SEAL != null && OPEN != null;
    }

    /**
     * Whether libsodium runs the cipher on the CPU's AES instructions, by the conditions that it
     * applies itself. Its software implementation is slower than the other ciphers.
     */
    public static boolean isAccelerated() {
        return (cpuHas("aesni") && cpuHas("avx")) || cpuHas("armcrypto");
    }

    /**
     * Encrypts; {@code text} and {@code encrypted} are the same or do not overlap.
     *
     * @param tag where the tag is written
     * @param header {@code headerLength} bytes that are authenticated, but not encrypted
     * @param nonce never the same twice under one key
     */
    public static void seal(
            long encrypted,
            long tag,
            long text,
            int length,
            long header,
            int headerLength,
            long nonce,
            long key) {
        try {
            int done =
                    (int)
                            SEAL.invokeExact(
                                    encrypted,
                                    tag,
                                    NULL,
                                    text,
                                    (long) length,
                                    header,
                                    (long) headerLength,
                                    NULL,
                                    nonce,
                                    key);
            assert done == 0 : done;
        } catch (Throwable thrown) {
            throw unreachable(thrown);
        }
    }

    /**
     * Decrypts and verifies; {@code text} and {@code encrypted} are the same or do not overlap.
     *
     * @return whether the tag is valid; if not, {@code text} is zeroed
     */
    public static boolean open(
            long text,
            long encrypted,
            long tag,
            int length,
            long header,
            int headerLength,
            long nonce,
            long key) {
        try {
            return (int)
                            OPEN.invokeExact(
                                    text,
                                    NULL,
                                    encrypted,
                                    (long) length,
                                    tag,
                                    header,
                                    (long) headerLength,
                                    nonce,
                                    key)
                    == 0;
        } catch (Throwable thrown) {
            throw unreachable(thrown);
        }
    }

    private static boolean cpuHas(String feature) {
        MethodHandle function =
                Sodium.LIBRARY.link(
                        "sodium_runtime_has_" + feature, FunctionDescriptor.of(JAVA_INT));
        try {
            return function != null && (int) function.invokeExact() != 0;
        } catch (Throwable thrown) {
            throw unreachable(thrown);
        }
    }

    /** Links a function that returns an {@code int} and whose parameters all have 64 bits. */
    private static MethodHandle link(String name, int parameters) {
        MemoryLayout[] layouts = new MemoryLayout[parameters];
        Arrays.fill(layouts, JAVA_LONG);
        return Sodium.LIBRARY.link(
                name, FunctionDescriptor.of(JAVA_INT, layouts), Linker.Option.critical(false));
    }
}
