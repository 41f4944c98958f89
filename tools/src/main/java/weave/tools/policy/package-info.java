/**
 * Network policy in the daemon: compiles what the sources supply, and watches its enforcement.
 * {@link weave.core.policy} evaluates policies; {@link weave.kernel.endpoint} has the programs that
 * enforce them per packet. COLD.
 */
package weave.tools.policy;
