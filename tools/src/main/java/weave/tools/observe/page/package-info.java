/** The live page at {@code /}: its static files, and the state streamed to browsers. COLD. */
package weave.tools.observe.page;
