package weave.tools.cli.capture;

import java.util.HashSet;
import java.util.Set;

/** Which frames somebody wants to see. */
@FunctionalInterface
public interface Selection {
    Selection ALL = (frame, entrance, directory) -> true;

    /** Whether a frame that came in by such a way is among them. */
    boolean takes(Frame frame, Entrance entrance, Directory directory);

    /** Both. */
    default Selection and(Selection other) {
        return (frame, entrance, directory) ->
                takes(frame, entrance, directory) && other.takes(frame, entrance, directory);
    }

    /** Those that come from another host or go there; what is for all of them goes there, too. */
    static Selection ofPeer(String name) {
        return (frame, entrance, directory) ->
                isAt(name, frame.source(), directory)
                        || (frame.isToMany()
                                ? entrance != Entrance.OTHER_HOSTS
                                : isAt(name, frame.destination(), directory));
    }

    private static boolean isAt(String peer, long mac, Directory directory) {
        Directory.Owner owner = directory.require(mac);
        return owner != null && owner.peer().equals(peer);
    }

    /**
     * Those that a container sends or is sent. Whatever comes from its port is its own, from
     * whichever address.
     *
     * @param macs that it is known to have
     */
    static Selection ofContainer(Set<Long> macs) {
        Set<Long> own = new HashSet<>(macs);
        Set<Integer> ports = new HashSet<>();
        return (frame, entrance, directory) -> {
            boolean isPort = entrance == Entrance.PORT;
            if (isPort && own.contains(frame.source())) {
                ports.add(frame.link());
            } else if (isPort && ports.contains(frame.link())) {
                own.add(frame.source());
            }
            return own.contains(frame.source())
                    || own.contains(frame.destination())
                    || frame.isToMany();
        };
    }
}
