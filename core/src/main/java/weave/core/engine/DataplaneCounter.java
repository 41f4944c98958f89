package weave.core.engine;

/**
 * Everything the dataplane counts. The first group is written by egress, the second by ingress,
 * each by one thread alone; every queue has its own.
 */
public enum DataplaneCounter {
    FRAMES_CAPTURED("frames read from the local bridge; a GSO frame counts as one"),
    BYTES_CAPTURED("bytes read from the local bridge"),
    FRAMES_SENT("frames sent to neighbours, after segmentation"),
    DATAGRAMS_SENT("datagrams that the kernel accepted"),
    DATAGRAMS_SENT_ON_LANES(
            "datagrams with container frames that were sent from an additional UDP"
                    + " source port (lane)"),
    BYTES_SENT("bytes of sent datagrams"),
    FRAMES_SENT_FAST("frames sent as VXLAN from user space, for lack of a kernel forwarding entry"),
    FRAMES_RELAYED("frames relayed for other peers"),
    FRAMES_HANDED_OVER("local frames passed to another queue for sending"),
    FRAMES_FRAGMENTED("frames fragmented because the path drops IP fragments"),
    FRAMES_ANSWERED_TOO_BIG("outbound frames rejected with ICMP fragmentation needed"),
    ARP_REQUESTS_FLOODED("ARP requests flooded to other peers"),
    ARP_REQUESTS_ANSWERED("ARP requests answered locally"),
    ARP_REQUESTS_KEPT("ARP requests not flooded because the target is local"),
    ARP_ANSWERS_REFUSED("dropped: ARP and neighbour discovery replies that the local port refused"),
    SOLICITATIONS_FLOODED("IPv6 neighbour solicitations flooded to other peers"),
    SOLICITATIONS_ANSWERED("IPv6 neighbour solicitations answered locally"),
    SOLICITATIONS_KEPT("IPv6 neighbour solicitations not flooded because the target is local"),
    CAPTURED_LINK_LOCAL("dropped: IEEE 802.1D link-local frames, which are not forwarded"),
    CAPTURED_FOREIGN_MAC("dropped: the source MAC is currently active on another peer"),
    CAPTURED_MALFORMED("dropped: invalid Ethernet frame or offload fields"),
    HAND_OVER_OVERFLOW("dropped: frames for another queue whose ring buffer was full"),
    SEND_NO_ROUTE("dropped: no established route to the destination"),
    SEND_NO_CONNECTION("dropped: no sleeve connection to the next hop"),
    SEND_NO_ADDRESS("dropped: the neighbour's UDP address is not known yet"),
    SEND_TOO_BIG("dropped: longer than the path MTU, with no ICMP error possible"),
    SEND_TOO_BIG_FOR_PATH("datagrams the kernel refused as longer than the path MTU"),
    SEND_BUFFER_FULL("dropped: datagrams while the socket buffer stayed full"),
    SEND_REFUSED("dropped: datagrams the kernel refused for another reason"),
    SEND_NEIGHBOUR_BACKLOG("dropped: frames for a neighbour whose link is too slow for them"),

    DATAGRAMS_RECEIVED("datagrams received"),
    BYTES_RECEIVED("bytes of received datagrams"),
    DATAGRAMS_HANDED_OVER(
            "received datagrams passed to another queue, because that queue handles"
                    + " their sender or lane"),
    FRAMES_RECEIVED("frames decoded from datagrams, excluding heartbeats and probes"),
    UPCALLS_RECEIVED(
            "VXLAN frames that the kernel passed to the daemon because it had no"
                    + " forwarding entry, including heartbeats"),
    UPCALL_MALFORMED("dropped: upcalls that were not valid VXLAN frames"),
    VXLAN_RECEIVED(
            "VXLAN frames received in user space without a kernel datapath, including heartbeats"),
    VXLAN_MALFORMED("dropped: datagrams on the VXLAN port that were not valid VXLAN frames"),
    FRAMES_INJECTED("frames written to the local bridge"),
    BYTES_INJECTED("bytes written to the local bridge, including refused frames"),
    DATAGRAM_HAND_OVER_OVERFLOW("dropped: datagrams for another queue whose ring buffer was full"),
    RECEIVE_NO_CONNECTION("dropped: datagrams from a sender that is not a connected peer"),
    RECEIVE_TOO_SHORT("dropped: datagrams shorter than their header"),
    RECEIVE_FORGED(
            "dropped: datagrams that failed authentication: wrong key or altered in transit"),
    RECEIVE_REPLAYED("dropped: replayed datagrams"),
    RECEIVE_MALFORMED("datagrams truncated in the middle of a frame"),
    RECEIVE_BAD_FRAME("dropped: frames shorter than an Ethernet header, or wrongly marked"),
    RECEIVE_BAD_SPECIAL("dropped: heartbeats or probes with a wrong source or destination peer"),
    RECEIVE_UNKNOWN_PEER("dropped: frames naming peers not in the topology"),
    RECEIVE_LOOPED("dropped: frames that looped back to this peer"),
    RECEIVE_CE_NOT_ECT("dropped: packets without ECN whose outer header was marked as congested"),
    INJECT_TOO_BIG("dropped: frames longer than the MTU of the local bridge"),
    INJECT_ANSWERED_TOO_BIG("frames for local containers rejected with ICMP fragmentation needed"),
    INJECT_REFUSED("dropped: frames the local port refused"),
    RELAY_OVERFLOW("dropped: frames to relay while the ring buffer was full"),
    EVENT_OVERFLOW(
            "dropped: heartbeats and probes while the ring buffer to the daemon's"
                    + " conductor thread was full");

    private static final String DROPPED = "dropped: ";

    private final String help;

    DataplaneCounter(String help) {
        this.help = help;
    }

    /** Whether the counter counts what was lost; its help then says so. */
    public boolean isDrop() {
        return help.startsWith(DROPPED);
    }

    /** Explains the counter in one line, for pages and documentation. */
    public String help() {
        return help;
    }
}
