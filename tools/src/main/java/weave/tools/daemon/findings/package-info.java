/** The daemon's one list of problems, which status, the page, metrics and events render. COLD. */
package weave.tools.daemon.findings;
