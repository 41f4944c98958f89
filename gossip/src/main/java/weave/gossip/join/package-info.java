/**
 * The membership messages of a mesh connection: proofs of keys, the exchange of records, and both
 * sides of joining with a token. COLD. Bytes in, bytes out. Specified in
 * docs/protocol/membership.md.
 */
package weave.gossip.join;
