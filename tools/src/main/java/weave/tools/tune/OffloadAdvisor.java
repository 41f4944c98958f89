package weave.tools.tune;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import weave.tools.tune.Setting.Kind;

/** Derives advice on offloads, which work only if every device of the uplink has them on. */
final class OffloadAdvisor {
    private OffloadAdvisor() {}

    /**
     * In the order in which the changes take effect: hv_netvsc overwrites the features of its
     * virtual function, and a software device offers only those of the devices below it.
     */
    static List<Advice> advise(HostAccess host, UplinkStack stack) {
        List<Advice> advice = new ArrayList<>();
        List<String> software = stack.devices().stream().map(SoftwareDevice::name).toList();
        for (Nic nic : stack.nics()) {
            if (!software.contains(nic.name())) {
                Predicate<String> matters =
                        nic.hardware()
                                ? feature -> reaches(feature, nic, stack)
                                : OffloadAdvisor::mattersInSoftware;
                advise(host, nic.name(), nic.offloads(), matters).ifPresent(advice::add);
            }
        }
        for (SoftwareDevice device : stack.devices()) {
            advise(host, device.name(), device.offloads(), OffloadAdvisor::mattersInSoftware)
                    .ifPresent(advice::add);
        }
        return advice;
    }

    /** Only a device that polls coalesces packets; on a veth, GRO is off by default. */
    private static boolean mattersInSoftware(String feature) {
        return !feature.equals("rx-gro");
    }

    /** A paravirtual NIC that lacks a kind of segmentation passes no such packet on whole. */
    private static boolean reaches(String feature, Nic nic, UplinkStack stack) {
        return !feature.endsWith("-segmentation")
                || stack.above(nic).stream()
                        .map(Nic::offloads)
                        .allMatch(upper -> upper.isEmpty() || upper.containsKey(feature));
    }

    private static Optional<Advice> advise(
            HostAccess host,
            String device,
            Map<String, String> offloads,
            Predicate<String> matters) {
        List<String> off =
                offloads.keySet().stream()
                        .filter(feature -> offloads.get(feature).equals("off"))
                        .filter(matters)
                        .toList();
        if (off.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                Advice.change(
                        host,
                        Topic.OFFLOADS,
                        device + " has offloads switched off: " + String.join(", ", off),
                        "the CPU then segments, checksums or receives every packet separately",
                        off.stream()
                                .map(feature -> new Setting(Kind.FEATURE, device, feature))
                                .map(setting -> new Change(setting, "on"))
                                .toList()));
    }
}
