/**
 * NAT traversal and the TCP fallback: connections that two peers arrange through the mesh. COLD.
 * Used on the control loop. See docs/protocol/traversal.md.
 */
package weave.gossip.traversal;
