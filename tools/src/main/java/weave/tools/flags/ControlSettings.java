package weave.tools.flags;

/**
 * Who may use the control API.
 *
 * @param isHttpReadOnly whether requests over TCP may only read
 */
public record ControlSettings(boolean isHttpReadOnly) {}
