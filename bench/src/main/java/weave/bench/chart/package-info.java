/** Draws the JSON result of {@code weave-bench goals} as an SVG image. COLD. */
package weave.bench.chart;
