/**
 * Networks for container runtimes, through CNI and through netavark, Podman's backend. The plugins
 * are small C programs that forward each call to the daemon, which handles it here. COLD. The
 * address pool's idents record which attachment has which address, and the kernel shows which
 * attachments still exist.
 *
 * <pre>
 *   PluginSocket ─▶ PluginDispatcher ─┬▶ CniHandler ──────┬▶ AttachmentManager ─▶ registry
 *                                     └▶ NetavarkHandler ─┘
 * </pre>
 *
 * <p>{@code AddProcedure} has the steps of an ADD. {@code CniFiles} installs the plugins, for
 * {@code weave setup-cni} and {@code CniInstaller}.
 */
package weave.tools.cni;
