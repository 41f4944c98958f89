/** The sources of policies, and of the workloads, nodes and addresses that they select. COLD. */
package weave.tools.policy.source;
