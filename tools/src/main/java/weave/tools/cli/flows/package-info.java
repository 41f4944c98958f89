/** COLD. Prints flow reports as tables and as JSON. */
package weave.tools.cli.flows;
