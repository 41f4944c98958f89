/**
 * COLD. Networks of Docker: a driver for networks and one for their addresses, asked by dockerd at
 * unix sockets. {@link weave.tools.plugin.DriverSocket} has the protocol; what Docker does not tell
 * by it, such as whose interface it is, {@link weave.tools.plugin.Newcomers} finds out later.
 */
package weave.tools.docker.plugin;
