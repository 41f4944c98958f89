/** Prometheus series, and the route that serves them. COLD. */
package weave.tools.support.metrics;
