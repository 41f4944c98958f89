/**
 * {@code weave join}: the command's connection to a token's issuer, and the daemon's check that
 * this host fits the network. COLD.
 */
package weave.tools.membership.join;
