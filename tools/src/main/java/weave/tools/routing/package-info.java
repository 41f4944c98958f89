/** Direct routing's addresses, findings and metrics, and findings about the host's routes. COLD. */
package weave.tools.routing;
