package weave.tools.docker.proxy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import weave.tools.support.http.HttpAddress;

/**
 * How the proxy in front of Docker works.
 *
 * @param addresses where it listens, never empty
 * @param isAddressGiven whether the operator has chosen them with {@code -H}
 * @param attachesByDefault whether containers without WEAVE_CIDR are attached, too
 * @param rewritesHosts whether {@code /etc/hosts} of a container has its address on the switch
 * @param hasMulticastRoute whether containers send multicast to the switch
 * @param rewritesInspect whether Docker's clients see the address on the switch
 * @param usesDns whether containers ask this daemon for names
 * @param hostnameLabel the label that a container's host name is taken from
 * @param hostnameMatch what is looked for in a container's name
 * @param hostnameReplacement what becomes of it, with {@code $1} for the first group; it fits the
 *     groups of {@code hostnameMatch}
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
        Pattern hostnameMatch,
        String hostnameReplacement) {
    /** As Docker's clients of Weave Net know it. */
    static final HttpAddress ADDRESS_DEFAULT =
            new HttpAddress.Unix(Path.of("/var/run/weave/weave.sock"));

    /** Whether nobody has chosen where it listens. */
    public boolean listensByDefault() {
        return addresses.equals(List.of(ADDRESS_DEFAULT));
    }

    /**
     * Whether clients that come over TCP speak TLS.
     *
     * @param isDetected whether the rest is dockerd's to say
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
        /** Clients speak in clear. */
        public static final Tls OFF = new Tls(false, false, false, null, null, null);

        static final Tls DETECTED = new Tls(true, false, false, null, null, null);
    }
}
