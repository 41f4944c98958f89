/** The commands for containers, their names and their runtimes. COLD. */
package weave.tools.cli.containers;
