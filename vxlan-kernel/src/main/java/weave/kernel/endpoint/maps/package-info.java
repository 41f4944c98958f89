/**
 * What the endpoint programs share with the daemon and the datapaths: hooks, maps, layouts and the
 * writers of tables. COLD.
 */
package weave.kernel.endpoint.maps;
