/**
 * The BPF maps of the VXLAN datapath: their layouts, and the entries of peers and neighbours. COLD.
 */
package weave.kernel.vxlan.maps;
