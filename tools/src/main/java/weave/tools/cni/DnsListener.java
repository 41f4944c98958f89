package weave.tools.cni;

import java.net.InetSocketAddress;

/**
 * Where this host's DNS server listens.
 *
 * @param domain of container names, such as {@code weave.local.}
 */
public record DnsListener(InetSocketAddress address, String domain) {}
