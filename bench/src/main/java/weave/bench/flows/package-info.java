/** The cost and delay of flow recording on real daemons. COLD. */
package weave.bench.flows;
