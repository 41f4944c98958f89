package weave.core.frame;

/**
 * The kind of pages that memory lies in. The larger they are, the fewer entries of the processor's
 * TLB it takes.
 */
public enum PageKind {
    /** Small pages, as the kernel gives them out by default. */
    SMALL,

    /** Huge pages where the kernel finds them, asked for by {@code madvise(2)}. */
    TRANSPARENT,

    /** Huge pages out of those that the kernel has reserved for it. */
    HUGE;

    /** The smaller of two kinds. */
    public PageKind smaller(PageKind other) {
        return compareTo(other) < 0 ? this : other;
    }
}
