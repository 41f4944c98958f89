/** Opens the bridge, the TAP, the kernel datapath and ESP, and watches the bypass. COLD. */
package weave.tools.datapath;
