package weave.core.udp;

/** How a datagram leaves. */
public enum SendPath {
    /** With DF: the datagram is refused if it is longer than the link's MTU. */
    DONT_FRAGMENT,

    /** Without DF: the kernel may fragment the datagram. */
    FRAGMENTABLE,

    /**
     * With DF and with the mark of what the kernel is to encrypt, which is then set even if the
     * packet filter's rules are gone. Only the kernel may send such a datagram. Where {@link
     * Endpoint} was given no mark, it leaves by the kernel like one of {@link #DONT_FRAGMENT}.
     */
    MARKED
}
