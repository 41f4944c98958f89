/** COLD. Flow queries and reports, as the daemon and its clients exchange them. */
package weave.tools.flows.model;
