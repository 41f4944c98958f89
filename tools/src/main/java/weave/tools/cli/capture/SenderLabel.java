package weave.tools.cli.capture;

/**
 * The label of a frame's sender in the capture file.
 *
 * @param name the display name of the container or host
 * @param description its addresses, host or peer name
 */
record SenderLabel(String name, String description) {}
