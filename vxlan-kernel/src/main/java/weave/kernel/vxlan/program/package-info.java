/**
 * Writes the BPF programs of the VXLAN datapath; start at {@link DatapathPrograms}. COLD; the
 * programs are not.
 */
package weave.kernel.vxlan.program;
