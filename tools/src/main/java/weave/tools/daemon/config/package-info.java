/** The settings that features share, and the parsers for flag values. COLD. */
package weave.tools.daemon.config;
