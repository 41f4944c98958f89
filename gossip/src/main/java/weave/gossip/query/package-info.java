/** COLD. Requests to all peers and their responses, on demand; see docs/protocol/queries.md. */
package weave.gossip.query;
