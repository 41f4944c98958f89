/** Reads and configures network namespaces and veth pairs in the kernel. COLD. */
package weave.tools.workload.namespace;
