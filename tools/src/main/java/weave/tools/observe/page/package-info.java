/** The live page at {@code /}: what browsers load, and the state that they are told. COLD. */
package weave.tools.observe.page;
