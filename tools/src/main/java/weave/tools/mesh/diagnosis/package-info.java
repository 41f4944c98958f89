/**
 * Builds the daemon's list of findings from the state of its services, its connections and the
 * mesh. COLD.
 */
package weave.tools.mesh.diagnosis;
