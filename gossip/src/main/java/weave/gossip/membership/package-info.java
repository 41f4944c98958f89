/**
 * Who belongs to a network: the hosts' signing keys, the log of the administrators' signed records,
 * and the roster that follows from it. COLD. No sockets and no threads. Specified in
 * docs/protocol/membership.md.
 */
package weave.gossip.membership;
