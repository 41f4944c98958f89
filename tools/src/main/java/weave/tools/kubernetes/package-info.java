/**
 * The daemon's Kubernetes integration: a small API client, and watches on nodes, pods and network
 * policies. COLD: runs on its own threads, which may block, never on the control loop. Objects are
 * parsed as they stream in, and only the required fields are kept.
 *
 * <pre>
 *   ApiServerConfig ─▶ ApiClient ─▶ ObjectWatch ─▶ NodeStore, ClusterPolicies ─▶ listeners
 *   address, login     a request    list and watch of one kind
 * </pre>
 *
 * <p>An {@code ApiSession} sends requests on a connection from {@code ApiConnector}.
 */
package weave.tools.kubernetes;
