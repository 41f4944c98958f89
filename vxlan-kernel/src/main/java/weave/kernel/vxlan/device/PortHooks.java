package weave.kernel.vxlan.device;

import weave.kernel.attach.ProgramAttacher;
import weave.kernel.endpoint.AttachedPrograms;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.linux.bpf.BpfProgram;

/**
 * Attaches our program to the containers' ports, and reports what others have there. The owner of
 * the parts closes them. Used by one thread.
 *
 * @param program sees a container's frames before the bridge does
 */
record PortHooks(
        Links links,
        ProgramAttacher attacher,
        GuestPrograms guests,
        AttachedPrograms endpoints,
        BpfProgram program) {
    static final int HANDLE = 1;

    void attach(Link port, Surroundings surroundings) {
        guests.attach(port, HANDLE, program, surroundings.hasClsact(port));
    }

    boolean isKept(Link port) {
        return guests.isKept(port, HANDLE);
    }

    /** Removes the program from a port, so that all its frames go to the bridge. */
    void detach(Link port) {
        guests.detach(port, HANDLE);
    }

    /** Describes the foreign qdisc, filter, program or packet socket of a port; "" if none. */
    String foreignControl(Link port, Surroundings surroundings) {
        return guests.foreign(port, surroundings);
    }

    /** The endpoint programs that a port has. */
    AttachedPrograms.Guard guard(Link port) {
        return endpoints.guard(port, attacher);
    }

    /** Reads the qdiscs and packet sockets of all links. */
    Surroundings surroundings() {
        return Surroundings.now(attacher.control());
    }
}
