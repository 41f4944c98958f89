package weave.kernel.uplink;

import java.util.List;
import java.util.Optional;
import weave.kernel.link.Link;

/** A {@link DeviceGraph} of links that have been read before. */
record ListedDevices(List<Link> links) implements DeviceGraph {
    @Override
    public Optional<Link> link(int index) {
        return links.stream().filter(link -> link.index() == index).findFirst();
    }

    @Override
    public List<Link> members(Link master) {
        return links.stream().filter(link -> link.masterIndex() == master.index()).toList();
    }
}
