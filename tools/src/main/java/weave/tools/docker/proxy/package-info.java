/**
 * COLD. The proxy in front of Docker: passes everything through, byte by byte, but the few calls
 * that make, start and show containers.
 */
package weave.tools.docker.proxy;
