/** The commands that diagnose and tune a host. COLD. */
package weave.tools.cli.diagnosis;
