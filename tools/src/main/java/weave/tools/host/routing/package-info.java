/** Finds the routing rules and routes that keep the host's packets from containers. COLD. */
package weave.tools.host.routing;
