/** The address allocator as a service: flags, routes, report section and metrics. COLD. */
package weave.tools.ipam;
