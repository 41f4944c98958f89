/** Finds the network managers that configure the daemon's links, and limits the damage. COLD. */
package weave.tools.host.managers;
