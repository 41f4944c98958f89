/** NAT traversal and the TCP fallback: their flags, the host's addresses, and status. COLD. */
package weave.tools.mesh.traversal;
