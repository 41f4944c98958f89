/**
 * Turns the hosts of a lab into Kubernetes nodes: a node's iptables rules, services, and a stub API
 * server from which weaved reads them. COLD.
 */
package weave.bench.kubernetes;
