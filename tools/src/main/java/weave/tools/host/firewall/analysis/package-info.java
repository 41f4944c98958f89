/**
 * Decides from their content whether netfilter rules affect the packets that would bypass them.
 * Rules of iptables and nftables are translated to one model, which is then evaluated. COLD.
 */
package weave.tools.host.firewall.analysis;
