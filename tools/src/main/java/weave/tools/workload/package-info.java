/**
 * Attaches containers and the host itself to the bridge. COLD. Most methods block on the kernel or
 * the runtime, so they do not run on the control loop.
 */
package weave.tools.workload;
