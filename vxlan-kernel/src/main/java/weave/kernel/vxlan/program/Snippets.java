package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_lookup_elem;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;

import weave.core.fastdp.VxlanLayout;
import weave.kernel.endpoint.maps.PortHandover;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.Register;
import weave.linux.bpf.SkBuff;

/** Pieces of code that several BPF programs need, besides those of {@link DatapathWriter}. */
final class Snippets {
    private static final int ETHERNET_HEADER_LENGTH = 14;
    private static final int SOURCE_MAC_OFFSET = 6;
    private static final int MAC_SPARE_BITS = 16;
    static final int PACKET_HOST = 0;

    /** The first byte of an IPv4 header. */
    static final int VERSION_4_WITHOUT_OPTIONS = 0x45;

    /** The bit of a MAC address, as a key, that marks groups and broadcast. */
    static final int MULTICAST = 1;

    private Snippets() {}

    /**
     * Loads the address of the packet's beginning into {@code data}. Jumps to {@code shorter} if
     * the packet has no whole Ethernet header.
     */
    static void ethernet(BpfAssembler asm, Register context, Register data, String shorter) {
        packet(asm, context, data, ETHERNET_HEADER_LENGTH, shorter);
    }

    /** The same for any number of linear bytes. Changes R2 and R3. */
    static void packet(
            BpfAssembler asm, Register context, Register data, int length, String shorter) {
        asm.load32(data, context, SkBuff.DATA_OFFSET)
                .load32(R3, context, SkBuff.DATA_END_OFFSET)
                .mov(R2, data)
                .add(R2, length)
                .jumpIf(R2, GREATER, R3, shorter);
    }

    /** Jumps unless the Ethernet header at {@code data} is all zeros. Changes R1 and R2. */
    static void jumpUnlessZeroHeader(BpfAssembler asm, Register data, String other) {
        asm.load64(R1, data, 0)
                .load32(R2, data, Long.BYTES)
                .or(R1, R2)
                .load16(R2, data, Long.BYTES + Integer.BYTES)
                .or(R1, R2)
                .jumpIf(R1, NOT_EQUAL, 0, other);
    }

    /**
     * Loads the destination MAC address into {@code mac}, as a key, from the frame at {@code data}.
     */
    static void destinationMac(BpfAssembler asm, Register mac, Register data) {
        asm.load64(mac, data, 0).shiftLeft(mac, MAC_SPARE_BITS).shiftRight(mac, MAC_SPARE_BITS);
    }

    static void sourceMac(BpfAssembler asm, Register mac, Register data) {
        asm.load64(mac, data, SOURCE_MAC_OFFSET)
                .shiftLeft(mac, MAC_SPARE_BITS)
                .shiftRight(mac, MAC_SPARE_BITS);
    }

    /** Looks up a key; its entry is then in R0. Jumps to {@code missing} if there is none. */
    static void lookUp(BpfAssembler asm, BpfMap map, Location key, String missing) {
        asm.address(R2, key)
                .loadMap(R1, map)
                .call(BPF_FUNC_map_lookup_elem)
                .jumpIf(R0, EQUAL, 0, missing);
    }

    /**
     * Loads the kind of the {@link DatapathMaps#macs} entry in R0, as {@link
     * DatapathMaps#LOCAL_TRACKED} where the entry stands for that. Changes R1.
     */
    static void macKind(BpfAssembler asm, Register kind, String loaded) {
        asm.load32(kind, R0, DatapathMaps.MAC_KIND)
                .jumpIf(kind, NOT_EQUAL, DatapathMaps.LOCAL_GUARDED, loaded)
                .load32(R1, R0, DatapathMaps.MAC_IS_TRACKED)
                .jumpIf(R1, EQUAL, 0, loaded)
                .mov(kind, DatapathMaps.LOCAL_TRACKED)
                .label(loaded);
    }

    /** Clears the endpoint program's tag of a frame that is about to leave the host. Changes R1. */
    static void clearTag(BpfAssembler asm, Register context) {
        asm.mov(R1, 0).store32(context, SkBuff.TC_INDEX_OFFSET, R1);
    }

    /** The same for its backup, which a frame has only at its sender's port. Changes R1. */
    static BpfAssembler clearSavedTag(BpfAssembler asm, Register context) {
        Label done = new Label("priority holds no tag");
        asm.load32(R1, context, SkBuff.PRIORITY_OFFSET)
                .and(R1, PortHandover.SAVED_TAG_MASK)
                .jumpIf32(R1, NOT_EQUAL, PortHandover.SAVED_TAG, done)
                .mov(R1, 0)
                .store32(context, SkBuff.PRIORITY_OFFSET, R1);
        return asm.label(done);
    }

    /**
     * Loads the short id of the frame's source into {@code source}, if {@link SteeringProgram} has
     * left it in the packet's priority. Jumps to {@code notSteered} if not. Changes R1.
     */
    static void steeredSource(
            BpfAssembler asm, Register context, Register source, String notSteered) {
        asm.load32(source, context, SkBuff.PRIORITY_OFFSET)
                .mov(R1, source)
                .and(R1, ~VxlanLayout.SHORT_ID_MASK)
                .jumpIf32(R1, NOT_EQUAL, SteeringProgram.MARK, notSteered)
                .and(source, VxlanLayout.SHORT_ID_MASK)
                .mov(R1, 0)
                .store32(context, SkBuff.PRIORITY_OFFSET, R1);
    }

    /** Loads 0 if a 32-bit field is 0, else 1. It does not branch, for {@link FloodList}'s sake. */
    static BpfAssembler loadIsSet(BpfAssembler asm, Register result, Register entry, int offset) {
        return asm.load32(result, entry, offset).mul(result, -1).shiftRight(result, Long.SIZE - 1);
    }

    /** Computes the tunnel id of a frame from this host to a peer. Changes R1. */
    static void tunnelIdTo(
            BpfAssembler asm, DatapathMaps maps, Register shortId, Register tunnelId) {
        if (shortId != tunnelId) {
            asm.mov(tunnelId, shortId);
        }
        asm.loadMapValue(R1, maps.settings(), 0)
                .load32(R1, R1, DatapathMaps.SELF)
                .shiftLeft(tunnelId, VxlanLayout.SHORT_ID_BITS)
                .or(tunnelId, R1);
    }
}
