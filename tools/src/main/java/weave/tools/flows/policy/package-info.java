/**
 * COLD. Derives network policies from a flow report, and evaluates policies against one. Runs in
 * the {@code weave} command.
 */
package weave.tools.flows.policy;
