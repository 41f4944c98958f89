package weave.tools.kubernetes.service;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.ConnectionCounts;
import weave.kernel.endpoint.maps.Frontend;
import weave.tools.datapath.EndpointService;

/** The endpoint programs, as {@link ServiceTranslation} uses them. Thread-safe. */
interface TranslationDatapath {
    /**
     * Replaces the frontends.
     *
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    void write(List<Frontend> frontends);

    /**
     * Replaces the MAC addresses that translated connections follow.
     *
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    void writeMacs(Map<AddressPrefix, Long> macs);

    /** Counts the open translated connections, which can take 100 ms. */
    int translatedConnections();

    /** Why this host must leave all services to kube-proxy; empty if it need not. */
    Optional<String> obstacle();

    /**
     * @param changed called when {@link #obstacle} may have changed; must not block
     */
    void addListener(Runnable changed);

    static TranslationDatapath of(EndpointService programs) {
        return new TranslationDatapath() {
            @Override
            public void write(List<Frontend> frontends) {
                programs.services(frontends);
            }

            @Override
            public void writeMacs(Map<AddressPrefix, Long> macs) {
                programs.workloadMacs(macs);
            }

            @Override
            public int translatedConnections() {
                return programs.connections().map(ConnectionCounts::translated).orElse(0);
            }

            @Override
            public Optional<String> obstacle() {
                return Optional.of(programs.translationObstacle()).filter(why -> !why.isEmpty());
            }

            @Override
            public void addListener(Runnable changed) {
                programs.watchTranslation(changed);
            }
        };
    }
}
