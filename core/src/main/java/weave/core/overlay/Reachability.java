package weave.core.overlay;

/** Whether the datagrams that an established overlay sends still reach the neighbour. */
public enum Reachability {
    REACHABLE,
    /** The neighbour's daemon responds neither by UDP nor by TCP: it is stalled or cut off. */
    SILENT,
    /** The neighbour's daemon reports over TCP that it receives none of them. */
    UNREACHABLE
}
