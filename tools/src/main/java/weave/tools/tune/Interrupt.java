package weave.tools.tune;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * An MSI interrupt of a NIC. Its name survives a reboot or a change of the queues; its number may
 * not.
 *
 * @param cpus those that receive it
 * @param managed whether the kernel manages its affinity, and refuses to change it
 */
public record Interrupt(int number, String name, List<Integer> cpus, boolean managed) {
    static List<Interrupt> of(HostAccess host, String nic) {
        String device = Nic.folder(nic) + "device/";
        Set<String> numbers = new HashSet<>(host.list(device + "msi_irqs", "[0-9]{1,9}"));
        if (!host.exists(device + "local_cpulist")) {
            numbers.addAll(host.list(device + "../msi_irqs", "[0-9]{1,9}"));
        }
        List<Interrupt> found = new ArrayList<>();
        for (String line : host.read("/proc/interrupts").lines().toList()) {
            String number = line.substring(0, Math.max(0, line.indexOf(':'))).strip();
            if (numbers.contains(number)) {
                String name = line.strip().substring(line.strip().lastIndexOf(' ') + 1);
                found.add(
                        new Interrupt(
                                Integer.parseInt(number),
                                name,
                                cpus(host, number, line.contains(" IR-")),
                                isManaged(host, number)));
            }
        }
        return found;
    }

    /** Without remapping hardware, as in most guests, an interrupt moves when it next fires. */
    private static List<Integer> cpus(HostAccess host, String number, boolean isRemapped) {
        List<Integer> requested = CpuList.parse(host.read(affinityFile(number)));
        List<Integer> effective =
                CpuList.parse(host.read("/proc/irq/" + number + "/effective_affinity_list"));
        boolean isMoving = !isRemapped && !requested.containsAll(effective);
        return effective.isEmpty() || isMoving ? requested : effective;
    }

    /** Older kernels show a writable file, and refuse the write. */
    private static boolean isManaged(HostAccess host, String number) {
        try {
            return !Files.getPosixFilePermissions(host.path(affinityFile(number)))
                    .contains(PosixFilePermission.OWNER_WRITE);
        } catch (IOException _) {
            return false;
        }
    }

    String affinityFile() {
        return affinityFile(Integer.toString(number));
    }

    private static String affinityFile(String number) {
        return "/proc/irq/" + number + "/smp_affinity_list";
    }
}
