package weave.tools.docker.plugin;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.gossip.ipam.Cidr;

/**
 * The id that Docker stores for an address pool, in Weave Net's format: {@code
 * weave-10.32.0.0/12-10.32.5.0/24}. It contains all that the driver needs to know.
 *
 * @param subnet of the network
 * @param range the part of the subnet to allocate from
 */
record PoolId(Cidr subnet, Cidr range) {
    private static final Pattern TEXT = Pattern.compile("weave-([^-]+)-([^-]+)");

    /** The only pool of Weave Net's first plugins. */
    private static final String OLD = "weavepool";

    /**
     * @throws PluginException if the text is not one of our ids
     */
    static PoolId parse(String text, Cidr defaultSubnet) {
        if (text.equals(OLD)) {
            return new PoolId(defaultSubnet, defaultSubnet);
        }
        Matcher parts = TEXT.matcher(text);
        if (parts.matches()) {
            Optional<Cidr> subnet = DockerNetwork.cidr(parts.group(1));
            Optional<Cidr> range = DockerNetwork.cidr(parts.group(2));
            if (subnet.isPresent() && range.isPresent()) {
                return new PoolId(subnet.get().network(), range.get().network());
            }
        }
        throw new PluginException("Unrecognized pool ID: " + text);
    }

    @Override
    public String toString() {
        return "weave-" + subnet + "-" + range;
    }
}
