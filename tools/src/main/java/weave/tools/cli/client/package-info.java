/** What the daemon answers over HTTP, asked for and read. COLD, and quick to start. */
package weave.tools.cli.client;
