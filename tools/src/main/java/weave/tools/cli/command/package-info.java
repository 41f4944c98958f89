/** What all commands of {@code weave} share. COLD, and quick to start. */
package weave.tools.cli.command;
