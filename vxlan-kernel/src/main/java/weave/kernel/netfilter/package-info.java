/** Reads the rules and settings of netfilter from the kernel. COLD. */
package weave.kernel.netfilter;
