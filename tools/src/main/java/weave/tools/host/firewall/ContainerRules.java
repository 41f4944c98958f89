package weave.tools.host.firewall;

import java.util.Optional;
import java.util.function.Consumer;
import weave.kernel.link.Namespace;

/** Writes rules inside a container: with iptables where that works, otherwise with nft. */
final class ContainerRules {
    private ContainerRules() {}

    /**
     * @param table the same rules for nft; one without chains is deleted
     * @throws FirewallException or {@link weave.linux.LinuxException} if that fails
     */
    static void write(
            Namespace container, IpFamily family, Consumer<Iptables> withIptables, NftTable table) {
        boolean hasNft = Nftables.isInstalled() && Commands.exist("nsenter");
        Optional<Iptables> iptables =
                Iptables.of(container).map(family::programs).filter(Iptables::isInstalled);
        if (iptables.isEmpty() && !hasNft) {
            throw new FirewallException("that needs nsenter, and iptables or nft");
        }
        boolean isWritten = false;
        try {
            iptables.ifPresent(withIptables);
            isWritten = iptables.isPresent();
        } catch (MissingModuleException missing) {
            if (!hasNft) {
                throw missing;
            }
        }
        if (!isWritten && !table.isEmpty()) {
            Nftables.replaceIn(container, table);
        } else if (hasNft && container.call(table::exists)) {
            // Its outdated rules would apply beside those of iptables.
            Nftables.removeIn(container, table);
        }
    }
}
