/** COLD. Names the ends of flows: workloads with their owners, hosts and services. */
package weave.tools.flows.directory;
