/**
 * The extension point by which signatures are bound to the key exchange of an introduction. COLD.
 */
package weave.gossip.handshake;
