package weave.tools.cli.capture;

import java.util.HashSet;
import java.util.Set;

/** Selects the frames to write. */
@FunctionalInterface
public interface FrameFilter {
    FrameFilter ALL = (frame, role, owners) -> true;

    /** Whether to write a frame that was captured on an interface with this role. */
    boolean matches(CapturedFrame frame, InterfaceRole role, MacOwnerCache owners);

    /** Matches the frames that both filters match. */
    default FrameFilter and(FrameFilter other) {
        return (frame, role, owners) ->
                matches(frame, role, owners) && other.matches(frame, role, owners);
    }

    /** Matches frames from or to a peer, including local multicasts, which reach every peer. */
    static FrameFilter ofPeer(String name) {
        return (frame, role, owners) ->
                isAt(name, frame.source(), owners)
                        || (frame.isMulticast()
                                ? role != InterfaceRole.OTHER_HOSTS
                                : isAt(name, frame.destination(), owners));
    }

    private static boolean isAt(String peer, long mac, MacOwnerCache owners) {
        MacOwnerCache.Owner owner = owners.require(mac);
        return owner != null && owner.peer().equals(peer);
    }

    /**
     * Matches frames from or to a container. Every frame that enters through its port counts as its
     * own, whatever the source address.
     *
     * @param macs the container's known MAC addresses
     */
    static FrameFilter ofContainer(Set<Long> macs) {
        Set<Long> own = new HashSet<>(macs);
        Set<Integer> ports = new HashSet<>();
        return (frame, role, owners) -> {
            boolean isPort = role == InterfaceRole.PORT;
            if (isPort && own.contains(frame.source())) {
                ports.add(frame.link());
            } else if (isPort && ports.contains(frame.link())) {
                own.add(frame.source());
            }
            return own.contains(frame.source())
                    || own.contains(frame.destination())
                    || frame.isMulticast();
        };
    }
}
