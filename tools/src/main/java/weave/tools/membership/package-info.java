/** This host's identity, the membership log on disk, and the routes that change both. COLD. */
package weave.tools.membership;
