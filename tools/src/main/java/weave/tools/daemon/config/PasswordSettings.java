package weave.tools.daemon.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings for password rotation.
 *
 * @param file the watched source of passwords; empty with {@code --password} or without any
 * @param isTransition whether peers without a password are still accepted
 */
public record PasswordSettings(Optional<Path> file, boolean isTransition) {}
