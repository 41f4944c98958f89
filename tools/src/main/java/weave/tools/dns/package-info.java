/** Name registration and the DNS server: flags, routes, report section and metrics. COLD. */
package weave.tools.dns;
