package weave.tools.tune;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Identifies an interface until the next boot. A name or an index may be given to another one. The
 * inode of its folder in sysfs is not, and survives a rename.
 *
 * @param formerNames interrupts keep one of these until the driver restarts
 */
record InterfaceIdentity(String name, long index, long inode, List<String> formerNames) {
    InterfaceIdentity {
        Objects.requireNonNull(name, "name");
        formerNames = List.copyOf(formerNames);
    }

    /** The interface that has a name now. */
    static Optional<InterfaceIdentity> of(HostAccess host, String name) {
        try {
            long inode = (Long) Files.getAttribute(host.path(Nic.folder(name)), "unix:ino");
            long index = host.number(Nic.folder(name) + "ifindex");
            return Optional.of(new InterfaceIdentity(name, index, inode, List.of()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** The interfaces that these changes concern. */
    static List<InterfaceIdentity> of(HostAccess host, List<Change> changes) {
        return Change.devices(changes).stream().flatMap(name -> of(host, name).stream()).toList();
    }

    /** This interface under its present name; empty if it was removed. */
    Optional<InterfaceIdentity> locate(HostAccess host) {
        if (of(host, name).filter(this::isSame).isPresent()) {
            return Optional.of(this);
        }
        List<String> names = Stream.concat(formerNames.stream(), Stream.of(name)).toList();
        return host.list("/sys/class/net", ".*").stream()
                .flatMap(other -> of(host, other).filter(this::isSame).stream())
                .findFirst()
                .map(found -> new InterfaceIdentity(found.name, index, inode, names));
    }

    private boolean isSame(InterfaceIdentity other) {
        return index == other.index && inode == other.inode;
    }

    /** A setting that was recorded under any of this interface's names, as it is called now. */
    Setting rename(HostAccess host, Setting setting) {
        return setting.movedTo(host, name, formerNames);
    }
}
