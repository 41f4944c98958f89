/**
 * Creates the datapath's devices, attaches its programs to them and to the bridge's ports, and
 * follows the bridge. COLD.
 */
package weave.kernel.vxlan.device;
