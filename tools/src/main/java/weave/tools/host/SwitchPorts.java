package weave.tools.host;

import weave.kernel.link.Link;
import weave.kernel.link.Links;

/** How the host's ends of containers' interfaces become ports of what containers are on. */
public interface SwitchPorts {
    /**
     * Makes it one, and switches it on.
     *
     * @param bridge the link of that name, be it a bridge or not
     * @param hairpin whether a bridge sends to the port also what came from it
     * @param who is noted at the port; may be empty
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    void add(Links links, Link port, Link bridge, boolean hairpin, String who);

    /** Whether the switch passes on by now what comes from and is for a port that is up. */
    boolean isReady(Link port);

    /** Those of a Linux bridge. */
    static SwitchPorts ofBridge() {
        return new SwitchPorts() {
            @Override
            public void add(Links links, Link port, Link bridge, boolean hairpin, String who) {
                links.plugIn(port, bridge, hairpin, who);
            }

            @Override
            public boolean isReady(Link port) {
                // A bridge takes a moment to notice that a port has come up.
                return port.isForwarding();
            }
        };
    }
}
