package weave.tools.workload;

import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;

/**
 * Hears who comes to the switch and who leaves it; {@code ident} is the id under which a
 * container's addresses go. Called on threads that may wait.
 */
public interface ContainerListener {
    /**
     * Somebody who has addresses on the switch.
     *
     * @param port the index of its port
     * @param who what a runtime calls it, like {@code default/web-1}; empty if it has not said
     * @param docker what Docker told of it, if it has been asked
     * @param addresses those it was given now
     * @param ownName whether others shall find it by the name that it has by itself
     * @param name a further name that somebody chose for it
     */
    record Arrival(
            String ident,
            int port,
            String who,
            Optional<RuntimeContainer> docker,
            List<Cidr> addresses,
            boolean ownName,
            Optional<String> name) {}

    /**
     * Somebody has been given addresses; whoever asked for that is answered when this has returned.
     * After a start of the daemon it is also told of those who are there.
     */
    default void attached(Arrival arrival) {}

    /** Addresses were taken away from somebody who may keep others. */
    default void detached(String ident, List<Cidr> addresses) {}

    /** Somebody has ended, and may be started again. */
    default void ended(String ident) {}

    /** Passes the registry's changes to a listener, and returns one that reports CNI ports. */
    static ContainerListener adapt(WorkloadRegistry registry, ContainerListener services) {
        registry.addListener(
                new WorkloadListener() {
                    @Override
                    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
                        forward(before, after, services);
                    }
                });
        return new ContainerListener() {
            @Override
            public void attached(Arrival one) {
                registry.attached(
                        one.ident,
                        one.who,
                        new Workload.Interface(Workload.Source.CNI, one.port, 0, one.addresses));
            }

            @Override
            public void ended(String ident) {
                registry.ended(ident);
            }
        };
    }

    private static void forward(
            Optional<Workload> before, Optional<Workload> after, ContainerListener services) {
        Workload one = after.or(() -> before).orElseThrow();
        List<Cidr> kept = reported(after).stream().flatMap(i -> i.addresses().stream()).toList();
        List<Cidr> lost =
                reported(before).stream()
                        .flatMap(own -> own.addresses().stream())
                        .filter(cidr -> !kept.contains(cidr))
                        .toList();
        if (kept.isEmpty() && !lost.isEmpty()) {
            services.ended(one.id());
        } else if (!lost.isEmpty()) {
            services.detached(one.id(), lost);
        }
        String who = one.container().isEmpty() && !one.name().isEmpty() ? one.displayName() : "";
        for (Workload.Interface own : reported(after)) {
            services.attached(
                    new Arrival(
                            one.id(),
                            own.port(),
                            who,
                            one.container(),
                            own.addresses(),
                            false,
                            Optional.empty()));
        }
    }

    private static List<Workload.Interface> reported(Optional<Workload> workload) {
        return workload.stream()
                .flatMap(one -> one.interfaces().stream())
                .filter(own -> own.source() != Workload.Source.DISCOVERED)
                .toList();
    }
}
