package weave.tools.workload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.gossip.text.PlainText;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.addressing.AttachException.Kind;
import weave.tools.workload.registry.RuntimeContainer;

/**
 * A Docker container's {@code /etc/hosts}: its own name is to be its address on the switch, or
 * other names are added. What is ours stands between two marks.
 */
final class HostsFile {
    private static final String BEGIN = "# created by Weave - BEGIN";
    private static final String END = "# created by Weave - END";

    private HostsFile() {}

    /**
     * @throws AttachException if there is no such file to be had
     */
    static void check(Container container) {
        if (container.docker() == null || container.docker().hostsFile() == null) {
            throw new AttachException(
                    Kind.MISUSE,
                    "--rewrite-hosts and --add-host are for Docker's containers: "
                            + container.asked());
        }
    }

    /**
     * @param addresses for its own name; none means that this stays as it is
     * @param added further names
     * @throws AttachException if the file cannot be written
     */
    static void rewrite(RuntimeContainer container, List<Cidr> addresses, List<HostEntry> added) {
        Path file = container.hostsFile();
        try {
            List<String> present = PlainText.ofFile(Files.readAllBytes(file)).lines().toList();
            List<String> lines = rewritten(present, container, addresses, added);
            // In place: the container has this very file mounted.
            Files.write(file, lines);
        } catch (IOException e) {
            throw new AttachException(
                    Kind.FAILED, "cannot write the hosts file " + file + ": " + e.getMessage(), e);
        }
    }

    static List<String> rewritten(
            List<String> present,
            RuntimeContainer container,
            List<Cidr> addresses,
            List<HostEntry> added) {
        List<String> own =
                Stream.of(container.fullName(), container.fullName().split("\\.", 2)[0])
                        .distinct()
                        .toList();
        // Whatever else names the container goes, if it gets an address here.
        List<String> outdated = addresses.isEmpty() ? List.of() : own;
        List<String> given = added.stream().map(HostEntry::name).toList();
        int begin = present.contains(BEGIN) ? present.indexOf(BEGIN) : present.size();
        int end = Math.max(begin, present.lastIndexOf(END) + 1);
        List<String> lines = new ArrayList<>();
        lines.add(BEGIN);
        addresses.forEach(cidr -> lines.add(cidr.addressText() + "\t" + String.join(" ", own)));
        present.subList(begin, end).stream()
                .filter(line -> isKept(line, outdated) && isKept(line, given))
                .forEach(lines::add);
        added.forEach(entry -> lines.add(entry.line()));
        lines.add(END);
        Stream.concat(
                        present.subList(0, begin).stream(),
                        present.subList(end, present.size()).stream())
                .filter(line -> isKept(line, outdated))
                .forEach(lines::add);
        return lines;
    }

    /** Whether a line is no mark, and has none of these names. */
    private static boolean isKept(String line, List<String> names) {
        return !line.equals(BEGIN)
                && !line.equals(END)
                && Collections.disjoint(List.of(line.strip().split("\\s+")), names);
    }
}
