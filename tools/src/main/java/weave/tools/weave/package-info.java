/** The main class of {@code weave}; the commands are in {@code cli}. COLD. */
package weave.tools.weave;
