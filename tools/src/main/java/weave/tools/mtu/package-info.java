/** The MTU of this host's containers: {@code --mtu=auto}, and applying a change. COLD. */
package weave.tools.mtu;
