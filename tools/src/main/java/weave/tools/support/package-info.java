/** Utilities that know nothing about the daemon. COLD. */
package weave.tools.support;
