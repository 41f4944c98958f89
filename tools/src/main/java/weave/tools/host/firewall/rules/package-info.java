/** The model of netfilter rules, and its parsers for iptables and nftables. COLD. */
package weave.tools.host.firewall.rules;
