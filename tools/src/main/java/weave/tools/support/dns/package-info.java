/** A blocking DNS client. COLD. */
package weave.tools.support.dns;
