/**
 * COLD. The network and IPAM drivers that dockerd calls over unix sockets. {@link
 * weave.tools.docker.plugin.PluginReconciler} repairs what a missed call leaves behind. The drivers
 * keep no list of containers: the workload registry derives it from Docker's own records.
 */
package weave.tools.docker.plugin;
