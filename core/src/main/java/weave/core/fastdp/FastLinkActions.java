package weave.core.fastdp;

import weave.core.udp.UdpAddress;

/** The actions that a {@link FastLink} asks for. None of them calls back into the link. */
public interface FastLinkActions {
    /** Sends a {@link FastHeartbeat} of {@code length} bytes. */
    void sendHeartbeat(int length);

    /** Whether frames have gone by this way of late, in either direction. */
    boolean isUsed();

    /** Sends one of {@link FastControl}'s messages to the neighbour over the mesh's TCP. */
    void sendControl(int tag);

    /** The neighbour has confirmed that our heartbeats arrive. Called once. */
    void established();

    /** Nothing gets through at present. */
    void unhealthy(String reason);

    /** Something gets through again, after {@link #unhealthy}. */
    void recovered();

    /** The neighbour's frames come from this IP address, and ours go there from now on. */
    void remoteIp(UdpAddress ip);
}
