/**
 * Who may talk to whom: Kubernetes' NetworkPolicy and ClusterNetworkPolicy as one decision, and as
 * the tables by which programs in the kernel take it for each connection. No I/O and no clock;
 * immutable. COLD.
 *
 * <pre>
 *   Policies ──side──▶ Side ──allowed──▶ PortSet          one connection: Side.judge
 *                        └── PolicyCompiler ──▶ PolicyTables   all of them, for the kernel
 *   Network: workloads, nodes, services ─┘           └── TableLookup
 * </pre>
 */
package weave.core.policy;
