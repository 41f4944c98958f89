package weave.tools.hosts;

import weave.testkit.Await;

/** The routes of a host's mesh, which follow a new connection by a second. */
final class MeshRoutes {
    private MeshRoutes() {}

    /**
     * Waits until no frames to the others go through a relay. The kernel keeps the last routes when
     * the daemon exits.
     */
    static void awaitDirect(Host host, Host... others) {
        for (Host other : others) {
            String route = "\"Dest\":\"%1$s\",\"Via\":\"%1$s\"".formatted(other.peerName());
            Await.until(
                    () -> host.nickname() + " has a direct route to " + other.nickname(),
                    Host.SOON,
                    () -> host.get("/report").replaceAll("\\s", "").contains(route));
        }
    }
}
