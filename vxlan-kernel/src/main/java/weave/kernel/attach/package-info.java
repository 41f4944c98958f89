/**
 * Attaches the daemon's BPF programs to links, at TCX or as tc filters, and restores those that
 * other software removes, replaces or precedes. COLD.
 */
package weave.kernel.attach;
