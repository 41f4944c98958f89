package weave.kernel.endpoint.maps;

import weave.linux.bpf.SkBuff;

/**
 * Where the programs read the fields of {@code __sk_buff} that the kernel's test runs cannot set.
 *
 * @param arrival of the interface that a frame arrived by
 * @param tag of {@code tc_index}
 * @param hasSocket false if a frame's socket means nothing, as each test run has a new one
 */
public record ContextOffsets(int arrival, int tag, boolean hasSocket) {
    public static final ContextOffsets REAL =
            new ContextOffsets(SkBuff.INGRESS_IFINDEX_OFFSET, SkBuff.TC_INDEX_OFFSET, true);
}
