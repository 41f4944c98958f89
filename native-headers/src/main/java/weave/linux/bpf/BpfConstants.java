package weave.linux.bpf;

/** Constants of {@code <linux/bpf.h>}: commands, kinds of maps, programs and links, verdicts. */
public final class BpfConstants {
    public static final int BPF_MAP_CREATE = 0;
    public static final int BPF_MAP_LOOKUP_ELEM = 1;
    public static final int BPF_MAP_UPDATE_ELEM = 2;
    public static final int BPF_MAP_DELETE_ELEM = 3;
    public static final int BPF_MAP_GET_NEXT_KEY = 4;
    public static final int BPF_PROG_LOAD = 5;
    public static final int BPF_OBJ_PIN = 6;
    public static final int BPF_OBJ_GET = 7;
    public static final int BPF_PROG_ATTACH = 8;
    public static final int BPF_PROG_DETACH = 9;
    public static final int BPF_PROG_TEST_RUN = 10;
    public static final int BPF_PROG_GET_NEXT_ID = 11;
    public static final int BPF_MAP_GET_NEXT_ID = 12;
    public static final int BPF_PROG_GET_FD_BY_ID = 13;
    public static final int BPF_MAP_GET_FD_BY_ID = 14;
    public static final int BPF_OBJ_GET_INFO_BY_FD = 15;
    public static final int BPF_PROG_QUERY = 16;
    public static final int BPF_BTF_LOAD = 18;
    public static final int BPF_MAP_LOOKUP_BATCH = 24;
    public static final int BPF_MAP_UPDATE_BATCH = 26;
    public static final int BPF_MAP_DELETE_BATCH = 27;
    public static final int BPF_LINK_CREATE = 28;
    public static final int BPF_LINK_UPDATE = 29;
    public static final int BPF_LINK_GET_FD_BY_ID = 30;
    public static final int BPF_LINK_GET_NEXT_ID = 31;
    public static final int BPF_LINK_DETACH = 34;

    public static final int BPF_MAP_TYPE_HASH = 1;
    public static final int BPF_MAP_TYPE_ARRAY = 2;
    public static final int BPF_MAP_TYPE_PROG_ARRAY = 3;
    public static final int BPF_MAP_TYPE_PERCPU_HASH = 5;
    public static final int BPF_MAP_TYPE_PERCPU_ARRAY = 6;
    public static final int BPF_MAP_TYPE_LRU_HASH = 9;
    public static final int BPF_MAP_TYPE_LRU_PERCPU_HASH = 10;
    public static final int BPF_MAP_TYPE_LPM_TRIE = 11;
    public static final int BPF_MAP_TYPE_DEVMAP = 14;
    public static final int BPF_MAP_TYPE_XSKMAP = 17;

    /** Flag of a map: memory for elements is taken only when they come. */
    public static final int BPF_F_NO_PREALLOC = 1;

    /** Flag of an array: its values can be mapped with {@code mmap(2)}. Linux 5.5. */
    public static final int BPF_F_MMAPABLE = 1 << 10;

    /** Flag of a program: may read and write words at any address. */
    public static final int BPF_F_ANY_ALIGNMENT = 2;

    /** Flag of an XDP program: packets may have more bytes than the program can see. Linux 5.18. */
    public static final int BPF_F_XDP_HAS_FRAGS = 32;

    /** Flag of an update: sets the element whether it is there or not. */
    public static final int BPF_ANY = 0;

    /** Flag of an update: sets the element only if it is not there. */
    public static final int BPF_NOEXIST = 1;

    /** Flag of an update: sets the element only if it is there. */
    public static final int BPF_EXIST = 2;

    /** Flag of an attachment: the program takes the place of another one. */
    public static final int BPF_F_REPLACE = 4;

    /** Flag of an attachment: the program sees packets before another one, or before all. */
    public static final int BPF_F_BEFORE = 8;

    /** Attaches a program behind the one that {@code relative_fd} names. */
    public static final int BPF_F_AFTER = 16;

    public static final int BPF_PROG_TYPE_SOCKET_FILTER = 1;
    public static final int BPF_PROG_TYPE_SCHED_CLS = 3;
    public static final int BPF_PROG_TYPE_XDP = 6;

    public static final int BPF_XDP = 37;
    public static final int BPF_TCX_INGRESS = 46;
    public static final int BPF_TCX_EGRESS = 47;

    public static final int BPF_LINK_TYPE_XDP = 6;
    public static final int BPF_LINK_TYPE_TCX = 11;

    public static final int BPF_OBJ_NAME_LEN = 16;

    // Results of XDP programs.
    public static final int XDP_ABORTED = 0;
    public static final int XDP_DROP = 1;
    public static final int XDP_PASS = 2;
    public static final int XDP_TX = 3;
    public static final int XDP_REDIRECT = 4;

    // Flags for helpers that write into the packet.
    public static final int BPF_F_RECOMPUTE_CSUM = 1;

    // Flags for helpers that update checksums.
    public static final int BPF_F_PSEUDO_HDR = 16;
    public static final int BPF_F_MARK_MANGLED_0 = 32;

    /** Flag of a redirect: the packet arrives at the interface instead of leaving by it. */
    public static final int BPF_F_INGRESS = 1;

    // Flags for helpers about tunnels.
    public static final int BPF_F_TUNINFO_IPV6 = 1;
    public static final int BPF_F_ZERO_CSUM_TX = 2;
    public static final int BPF_F_DONT_FRAGMENT = 4;

    // Modes and flags for helpers that make room for headers.
    public static final int BPF_ADJ_ROOM_MAC = 1;
    public static final int BPF_F_ADJ_ROOM_FIXED_GSO = 1;
    public static final int BPF_F_ADJ_ROOM_ENCAP_L3_IPV4 = 2;
    public static final int BPF_F_ADJ_ROOM_ENCAP_L4_UDP = 16;
    public static final int BPF_F_ADJ_ROOM_ENCAP_L2_ETH = 64;

    /** The length of the inner header of layer 2 stands above this bit. */
    public static final int BPF_ADJ_ROOM_ENCAP_L2_SHIFT = 56;

    private BpfConstants() {}
}
