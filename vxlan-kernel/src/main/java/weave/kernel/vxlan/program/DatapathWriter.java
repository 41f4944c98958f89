package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_set_tunnel_key;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R9;

import weave.core.frame.TrafficClass;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.DirectWay;
import weave.kernel.vxlan.maps.ProbeFrame;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfTunnelKey;
import weave.linux.bpf.Location;
import weave.linux.bpf.Register;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;

/**
 * The assembler and the stack of one BPF program, and the sequences that use its shared variables.
 * Every other variable is allocated by the class that uses it. R6 holds the context.
 */
final class DatapathWriter {
    final BpfAssembler asm = new BpfAssembler();
    final StackAllocator stack = new StackAllocator();
    final DatapathMaps maps;

    /** The MAC address that was looked up last. */
    final Location macKey = stack.allocate(DatapathMaps.MAC_LENGTH);

    private final Location indexKey = stack.allocate(Integer.BYTES);

    /** The result of {@link OuterClass#readInner}. */
    final Location innerClass = stack.allocate(Integer.BYTES);

    /** The received {@link BpfTunnelKey}, until {@link #setTunnel} overwrites it. */
    final Location tunnelKey = stack.allocate((int) BpfTunnelKey.SIZE);

    /** The copy that {@link ProbeCode#recognise} makes. */
    final Location probe = stack.allocate(ProbeFrame.HEADER_LENGTH);

    DatapathWriter(DatapathMaps maps) {
        this.maps = maps;
    }

    DatapathWriter label(String name) {
        asm.label(name);
        return this;
    }

    /** {@link Snippets#lookUp} for a MAC address. */
    void findMac(Register mac, String unknown) {
        Snippets.lookUp(asm.store(macKey, mac), maps.macs(), macKey, unknown);
    }

    /** {@link Snippets#lookUp} for an element of an array. */
    void element(BpfMap array, Register index, String missing) {
        Snippets.lookUp(asm.store(indexKey, index), array, indexKey, missing);
    }

    /** Loads the interface index of the {@code StandIn} port into R1. */
    BpfAssembler loadStandIn(String missing) {
        asm.mov(R1, DatapathMaps.STAND_IN);
        element(maps.neighbours(), R1, missing);
        return asm.load32(R1, R0, DatapathMaps.NEIGHBOUR_DEVICE);
    }

    /**
     * Sends the packet to the neighbour whose entry is in {@code neighbour}, by the VXLAN device,
     * and ends the program. Jumps to {@code refused} if the kernel refuses the tunnel key.
     */
    void send(Register neighbour, Register tunnelId, int keyLength, String refused) {
        OuterClass.readInner(this, R6);
        setTunnel(neighbour, tunnelId, keyLength, refused);
        asm.load32(R1, neighbour, DatapathMaps.NEIGHBOUR_DEVICE)
                .mov(R2, 0)
                .call(BPF_FUNC_redirect)
                .exit();
    }

    /**
     * After {@link OuterClass#readInner}: prepares the packet for the neighbour's VXLAN device, as
     * {@link #send} does.
     */
    void setTunnel(Register neighbour, Register tunnelId, int keyLength, String refused) {
        for (int offset = 0; offset < keyLength; offset += Integer.BYTES) {
            asm.store(tunnelKey.slice(offset, Integer.BYTES), 0);
        }
        asm.store(tunnelKey.slice(BpfTunnelKey.TUNNEL_ID_OFFSET, Integer.BYTES), tunnelId)
                .store(tunnelKey.slice(BpfTunnelKey.TUNNEL_TTL_OFFSET, 1), DirectWay.TTL);
        OuterClass.load(this, neighbour);
        asm.and(R2, TrafficClass.DSCP_MASK)
                .store(tunnelKey.slice(BpfTunnelKey.TUNNEL_TOS_OFFSET, 1), R2);
        TunnelAddresses.write(this, neighbour, keyLength, refused);
        asm.mov(R1, R6)
                .address(R2, tunnelKey)
                .mov(R3, keyLength)
                .call(BPF_FUNC_skb_set_tunnel_key)
                .jumpIf(R0, NOT_EQUAL, 0, refused);
        Snippets.clearTag(asm, R6);
        // The mark that the packet came in with is not for the way out.
        asm.load32(R1, neighbour, DatapathMaps.NEIGHBOUR_MARK).store32(R6, SkBuff.MARK_OFFSET, R1);
    }

    /**
     * Puts the entry of a peer's next hop into R9, and into R1 whether it carries or stands by.
     * Jumps to {@code none} if it does neither. Changes R0 to R5.
     */
    void findNextHop(Register shortId, String none) {
        element(maps.peers(), shortId, none);
        asm.load32(R9, R0, DatapathMaps.PEER_NEXT_HOP).jumpIf(R9, EQUAL, 0, none);
        element(maps.neighbours(), R9, none);
        asm.mov(R9, R0).load32(R1, R9, DatapathMaps.NEIGHBOUR_CARRIES).jumpIf(R1, EQUAL, 0, none);
    }

    /** Counts the packet for the peer whose short id is in {@code peer}. Changes R0 to R5. */
    void count(Register peer, int framesOffset, String uncounted) {
        count(maps.traffic(), peer, framesOffset, uncounted);
    }

    /** The same in any array with that layout. */
    void count(BpfMap traffic, Register index, int framesOffset, String uncounted) {
        element(traffic, index, uncounted);
        asm.load64(R1, R0, framesOffset)
                .add(R1, 1)
                .store64(R0, framesOffset, R1)
                .load32(R2, R6, SkBuff.LEN_OFFSET)
                .load64(R1, R0, framesOffset + Long.BYTES)
                .add(R1, R2)
                .store64(R0, framesOffset + Long.BYTES, R1)
                .label(uncounted);
    }
}
