/** Structures and constants of route lookups, rules and next hops, with their C names. COLD. */
package weave.linux.route;
