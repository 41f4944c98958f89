/** Text comparison for several features. COLD. */
package weave.tools.text;
