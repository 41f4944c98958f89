package weave.tools.daemon.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Who may use the control API, and how the daemon was configured.
 *
 * @param isHttpReadOnly whether requests over TCP may only read
 * @param socket the path of the control socket, if the operator chose one
 * @param isInstalledService whether the daemon read the installed configuration file
 * @param hasEmptyPassword whether {@code --password} or {@code WEAVE_PASSWORD} is present and
 *     blank, and neither supplies a password
 */
public record ControlSettings(
        boolean isHttpReadOnly,
        Optional<Path> socket,
        boolean isInstalledService,
        boolean hasEmptyPassword) {}
