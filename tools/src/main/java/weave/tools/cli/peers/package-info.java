/** The commands for members and direct peers. COLD. */
package weave.tools.cli.peers;
