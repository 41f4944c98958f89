package weave.tools.docker.proxy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import weave.tools.support.http.HttpAddress;

/**
 * The validated settings of the Docker proxy.
 *
 * @param addresses to listen on, never empty
 * @param isAddressGiven whether the operator has chosen them with {@code -H}
 * @param attachesByDefault whether containers without WEAVE_CIDR are attached, too
 * @param rewritesHosts whether a container's {@code /etc/hosts} gets its weave address
 * @param hasMulticastRoute whether containers' multicast is routed to the weave network
 * @param rewritesInspect whether {@code docker inspect} shows the weave address and MAC
 * @param usesDns whether containers use this daemon as their DNS server
 * @param hostnameLabel the label that replaces a container's name as the source of its host name
 * @param hostnameRewrite turns that name or label into the host name
 */
public record ProxySettings(
        List<HttpAddress> addresses,
        boolean isAddressGiven,
        Tls tls,
        boolean attachesByDefault,
        boolean rewritesHosts,
        boolean hasMulticastRoute,
        boolean rewritesInspect,
        boolean usesDns,
        Optional<String> hostnameLabel,
        HostnameRewrite hostnameRewrite) {
    /** The same as Weave Net's. */
    static final HttpAddress ADDRESS_DEFAULT =
            new HttpAddress.Unix(Path.of("/var/run/weave/weave.sock"));

    /** Whether the proxy listens on the default address only. */
    public boolean listensByDefault() {
        return addresses.equals(List.of(ADDRESS_DEFAULT));
    }

    /**
     * TLS settings for TCP clients.
     *
     * @param isDetected whether dockerd's settings apply instead of the other components
     * @param verifiesClients whether they need a certificate signed by {@code authority}
     * @param authority {@code null} if clients are not verified
     * @param certificate {@code null} without TLS
     * @param key {@code null} without TLS
     */
    public record Tls(
            boolean isDetected,
            boolean isOn,
            boolean verifiesClients,
            Path authority,
            Path certificate,
            Path key) {
        /** Plain TCP. */
        public static final Tls OFF = new Tls(false, false, false, null, null, null);

        static final Tls DETECTED = new Tls(true, false, false, null, null, null);
    }
}
