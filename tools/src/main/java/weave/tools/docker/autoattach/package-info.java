/**
 * COLD. Containers of Docker that are attached without being asked for: which of them wish so, and
 * how their programs are held back until their interface is there.
 */
package weave.tools.docker.autoattach;
