/** Direct routing: the workloads' addresses for the kernel, findings and metrics. COLD. */
package weave.tools.routing;
