/** The interfaces through which attaching reaches IPAM and DNS, and their values. COLD. */
package weave.tools.workload.addressing;
