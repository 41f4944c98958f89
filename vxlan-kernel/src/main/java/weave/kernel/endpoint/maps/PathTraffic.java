package weave.kernel.endpoint.maps;

/**
 * The bytes that this host's containers have received since the endpoint programs were loaded.
 *
 * @param directBytes past the bridge
 * @param bridgedBytes over the bridge
 * @param translatedBytes of both, those on connections whose service address the port translates
 */
public record PathTraffic(long directBytes, long bridgedBytes, long translatedBytes) {}
