/** The service lifecycle, the state directory and the peer name. Knows no feature. COLD. */
package weave.tools.daemon;
