/** The list of the workloads of this host and of all others. COLD. */
package weave.tools.workload.registry;
