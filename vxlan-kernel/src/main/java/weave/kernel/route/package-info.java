/** Lookups in the kernel's routing tables, and the parsing of their entries. COLD. */
package weave.kernel.route;
