package weave.tools.node;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.gossip.ipam.Cidr;
import weave.tools.attach.ContainerListener;
import weave.tools.findings.Finding;
import weave.tools.findings.Reasons;
import weave.tools.host.HostException;
import weave.tools.http.Routes;
import weave.tools.metrics.MetricGroup;
import weave.tools.report.FindingReport;
import weave.tools.report.Report;
import weave.tools.report.ServiceReport;

/**
 * The services of a node, in the order in which they were added; they are closed in the opposite
 * order. What one throws ends that one alone.
 */
final class Services implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");

    private final List<Service> running = new CopyOnWriteArrayList<>();

    /** Why some do not run, by their names. */
    private final Map<String, String> failed = new LinkedHashMap<>();

    /**
     * Adds one.
     *
     * @param maker makes it; empty if it is switched off
     * @return empty if it does not run
     * @throws HostException if the operator has asked for what this host cannot do
     */
    <T extends Service> Optional<T> add(String name, Supplier<Optional<T>> maker) {
        Optional<T> made = guarded(name, maker, Optional.empty());
        made.ifPresent(running::add);
        return made;
    }

    /**
     * Has all of them begin.
     *
     * @throws HostException if the operator has asked for what this host cannot do
     */
    void begin() {
        forEach(Service::begin);
    }

    void awaitReady() {
        forEach(Service::awaitReady);
    }

    /** Whether no service holds readiness back. Called on the control loop. */
    boolean areReady() {
        return running.stream().allMatch(Service::isReady);
    }

    void addRoutes(Routes routes) {
        forEach(service -> service.addRoutes(routes));
    }

    void addPages(Routes routes) {
        forEach(service -> service.addPages(routes));
    }

    void addNumbers(Routes routes) {
        forEach(service -> service.addNumbers(routes));
    }

    List<MetricGroup> metrics() {
        List<MetricGroup> groups = new ArrayList<>();
        forEach(service -> groups.addAll(service.metrics()));
        return groups;
    }

    /** An operator has stopped the daemon. */
    void retire() {
        forEach(Service::retire);
    }

    /** Whoever throws is closed, and left out from then on. */
    private void forEach(Consumer<Service> step) {
        for (Service service : List.copyOf(running)) {
            Supplier<Boolean> taken =
                    () -> {
                        step.accept(service);
                        return true;
                    };
            if (!guarded(service.name(), taken, false)) {
                running.remove(service);
                close(service);
            }
        }
    }

    private <T> T guarded(String name, Supplier<T> work, T otherwise) {
        try {
            return work.get();
        } catch (HostException unusable) {
            throw unusable;
        } catch (RuntimeException failure) {
            LOG.log(Level.ERROR, name + " does not start; the daemon goes on without it", failure);
            failed.put(name, "did not start: " + reason(failure));
            return otherwise;
        }
    }

    /** Adds what each tells of itself, and who does not serve. On the control loop. */
    Report addTo(Report report) {
        Map<String, String> troubles = new LinkedHashMap<>(failed);
        Report all = report;
        for (Service service : running) {
            all = told(service, all, troubles);
        }
        return all.withTroubles(reports(troubles));
    }

    /** The findings of all services, their troubles included. Called on the control loop. */
    List<FindingReport> findings() {
        Map<String, String> troubles = new LinkedHashMap<>(failed);
        List<FindingReport> all = new ArrayList<>();
        for (Service service : running) {
            try {
                service.trouble().ifPresent(why -> troubles.put(service.name(), why));
                service.findings().forEach(one -> all.add(FindingReport.of(service.name(), one)));
            } catch (RuntimeException failure) {
                troubles.put(service.name(), unreported(service, failure));
            }
        }
        troubles.forEach((name, why) -> all.add(FindingReport.of(name, finding(name, why))));
        return all;
    }

    private static Finding finding(String service, String trouble) {
        return service.equals(ServiceReport.UPLINK_LOSS)
                ? Finding.fail(Reasons.UPLINK_LOSS, service, trouble, "")
                : Finding.warn(Reasons.SERVICE_TROUBLE, service, trouble, "");
    }

    private static List<ServiceReport> reports(Map<String, String> troubles) {
        return troubles.entrySet().stream()
                .map(one -> new ServiceReport(one.getKey(), one.getValue()))
                .toList();
    }

    /** Tells every service of containers; what one throws keeps nothing from the others. */
    ContainerListener containers() {
        return new ContainerListener() {
            @Override
            public void attached(Arrival arrival) {
                tell(listener -> listener.attached(arrival));
            }

            @Override
            public void detached(String ident, List<Cidr> addresses) {
                tell(listener -> listener.detached(ident, addresses));
            }

            @Override
            public void ended(String ident) {
                tell(listener -> listener.ended(ident));
            }
        };
    }

    private void tell(Consumer<ContainerListener> news) {
        for (Service service : running) {
            try {
                service.containers().ifPresent(news);
            } catch (RuntimeException failure) {
                LOG.log(Level.ERROR, service.name() + " did not hear of a container", failure);
            }
        }
    }

    private static Report told(Service service, Report soFar, Map<String, String> troubles) {
        try {
            service.trouble().ifPresent(why -> troubles.put(service.name(), why));
            return service.addTo(soFar);
        } catch (RuntimeException failure) {
            troubles.put(service.name(), unreported(service, failure));
            return soFar;
        }
    }

    private static String unreported(Service service, RuntimeException failure) {
        LOG.log(Level.DEBUG, service.name() + " cannot tell of itself", failure);
        return "cannot tell of itself: " + reason(failure);
    }

    private static String reason(RuntimeException failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("no reason given");
    }

    @Override
    public void close() {
        running.reversed().forEach(Services::close);
    }

    private static void close(Service service) {
        try {
            service.close();
        } catch (RuntimeException failure) {
            LOG.log(Level.WARNING, "while stopping " + service.name() + ": " + failure);
        }
    }
}
