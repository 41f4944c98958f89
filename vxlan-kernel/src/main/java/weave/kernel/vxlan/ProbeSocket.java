package weave.kernel.vxlan;

import weave.core.frame.Ethernet;
import weave.kernel.link.RawFrames;
import weave.linux.call.FileDescriptor;

/** The packet socket by which probes leave; opened with the first. Used by one thread. */
final class ProbeSocket implements AutoCloseable {
    private FileDescriptor socket;

    /** As IPv4, so that the programs send the frame as they do the containers' packets. */
    void send(int link, byte[] frame) {
        if (socket == null) {
            socket = RawFrames.open("open the socket for probes");
        }
        RawFrames.send(socket, "send a probe", link, Ethernet.TYPE_IPV4, frame);
    }

    @Override
    public void close() {
        if (socket != null) {
            socket.close();
        }
    }
}
