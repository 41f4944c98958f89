/**
 * Runs a program to its end, over pipes that its children cannot block. Exported only to the
 * modules that start programs. COLD.
 */
package weave.linux.process;
