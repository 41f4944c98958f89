/** The client of Docker's API, and the daemon's one subscription to its events. COLD. */
package weave.tools.docker;
