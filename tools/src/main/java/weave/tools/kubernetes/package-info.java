/**
 * A cluster of Kubernetes as the daemon sees it: a small client of the API server, and what it
 * tells of nodes, pods and network policies. COLD: on threads of its own that may wait, never on
 * the control loop. Objects are read as they arrive, and nothing is kept of them but what is asked
 * for.
 *
 * <pre>
 *   ClusterAccess ─▶ ApiClient ─▶ ObjectWatch ─▶ NodeWatch, ClusterPolicies ─▶ whoever listens
 *   where, as whom   a request    all of a kind, kept up to date
 * </pre>
 */
package weave.tools.kubernetes;
