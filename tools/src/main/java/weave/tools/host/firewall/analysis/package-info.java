/**
 * Decides from their content whether netfilter rules affect the packets that would bypass them.
 * COLD.
 */
package weave.tools.host.firewall.analysis;
