/**
 * COLD. The Docker API proxy. It forwards all traffic byte for byte, except for the calls that
 * create, start, inspect and commit containers or run commands in them.
 */
package weave.tools.docker.proxy;
