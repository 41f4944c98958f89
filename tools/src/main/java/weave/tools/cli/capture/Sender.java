package weave.tools.cli.capture;

/**
 * Who a frame comes from.
 *
 * @param name of a container or a host, as people know it
 * @param description what else is known
 */
record Sender(String name, String description) {}
