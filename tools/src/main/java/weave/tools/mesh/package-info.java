/** The daemon's use of the mesh: direct peers, identity, passwords and the key log. COLD. */
package weave.tools.mesh;
