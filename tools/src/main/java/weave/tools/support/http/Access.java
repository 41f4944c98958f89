package weave.tools.support.http;

import java.util.Optional;

/**
 * Who may ask a server. A TCP address answers everybody who reaches it but foreign web pages; a
 * unix socket those whom its file lets in.
 *
 * @param mode of a unix socket's file, like {@code rw-rw----}
 * @param group of that file, if not the daemon's
 * @param folderMode of the folder around it, which is made if it is missing; empty: it has to exist
 */
public record Access(String mode, Optional<String> group, Optional<String> folderMode) {
    /** Who may connect may change the mesh: a unix socket is for its owner alone. */
    public static final Access OWNER = new Access("rw-------", Optional.empty(), Optional.empty());

    public Access withGroup(String name, String wantedMode) {
        return new Access(wantedMode, Optional.of(name), folderMode);
    }

    public Access withFolder(String wantedMode) {
        return new Access(mode, group, Optional.of(wantedMode));
    }
}
