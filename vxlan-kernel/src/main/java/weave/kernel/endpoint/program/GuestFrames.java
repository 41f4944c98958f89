package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R1;

import weave.kernel.endpoint.maps.HostIdentity;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.socket.SocketConstants;

/**
 * The stage that selects the frames of the bridge's macvlan, macvtap and ipvlan guests for {@link
 * SourceCheck}. They have no port: they enter by the bridge device, as do the packets that the host
 * routes, which may have any source address.
 *
 * <p>A frame is a guest's if its source MAC is not the host's, or if it has a foreign socket.
 */
final class GuestFrames {
    private GuestFrames() {}

    /**
     * At the bridge device: continues for a guest's frame, and jumps to {@code other} for the rest.
     */
    static void select(Pipeline pipeline, HostIdentity host, Location arrival, Label other) {
        BpfAssembler asm = pipeline.asm;
        Label guest = new Label("frame of a guest");
        Label foreign = new Label("no socket of this namespace");
        Location tag = ProgramWriter.context(SkBuff.TC_INDEX_OFFSET);
        pipeline.jumpIf(tag, EQUAL, HostOrigin.socketTag(pipeline.maps), other);
        if (host.namespaceCookie().isPresent()) {
            // The host's packet sockets; that of a macvtap guest has no family.
            HostOrigin.loadFamily(pipeline, foreign);
            asm.jumpIf(R1, EQUAL, SocketConstants.AF_UNSPEC, foreign);
            HostOrigin.requireOwnNamespace(pipeline, host, foreign);
            asm.jump(other).label(foreign);
        }
        HostOrigin.requireOwnMac(pipeline, guest);
        pipeline.jumpIf(arrival, NOT_EQUAL, 0, other);
        HostOrigin.loadFamily(pipeline, other);
        if (host.namespaceCookie().isPresent()) {
            // A tunnel of the host sends its outer packet with the inner packet's socket.
            HostOrigin.requireIpFamily(pipeline, guest);
        } else {
            // The socket may be the host's, and NAT may have given its packet any source.
            Label notIp = new Label("no IP socket");
            HostOrigin.requireIpFamily(pipeline, notIp);
            asm.jump(other).label(notIp);
        }
        HostOrigin.requireOwnSource(pipeline, guest);
        asm.jump(other).label(guest);
    }
}
