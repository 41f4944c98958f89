/** Peer sources, which are polled: DNS names, SRV records, files and commands. COLD. */
package weave.tools.discovery;
