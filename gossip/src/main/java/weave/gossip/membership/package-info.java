/**
 * Who belongs to a network: the hosts' signing keys, the log of the administrators' signed records,
 * the signed documents beside it, and the roster that follows from both. COLD. No sockets and no
 * threads. Specified in docs/protocol/membership.md.
 */
package weave.gossip.membership;
