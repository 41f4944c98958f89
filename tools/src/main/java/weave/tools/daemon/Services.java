package weave.tools.daemon;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.linux.LinuxException;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.findings.Reasons;
import weave.tools.daemon.report.Report;
import weave.tools.daemon.report.ServiceReport;
import weave.tools.support.HostException;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.task.Failures;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * The services of a node, in the order in which they were added; they are closed in the opposite
 * order.
 *
 * <pre>
 *   failure                     optional service       required service
 *   while it is made            left out               retried, then the daemon ends
 *   in begin, can be retried    retried                retried; the daemon is not ready
 *   in any other start step     closed and left out    the daemon ends
 * </pre>
 */
public final class Services implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");
    private static final int MAKE_ATTEMPTS = 3;
    private static final Duration RETRY_FIRST = Duration.ofMillis(250);
    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    private final List<Service> running = new CopyOnWriteArrayList<>();

    /** Why some do not run, by their names. */
    private final Map<String, String> failed = new LinkedHashMap<>();

    private final Set<String> required = new HashSet<>();

    /** The last failure of each service whose begin is being retried, by name. */
    private final Map<String, String> retrying = new ConcurrentHashMap<>();

    private final List<Task> retries = new CopyOnWriteArrayList<>();
    private final Scheduler scheduler;

    public Services(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Adds an optional one.
     *
     * @param maker makes it; empty if it is switched off
     * @return empty if it does not run
     * @throws HostException if the operator has asked for what this host cannot do
     */
    public <T extends Service> Optional<T> add(String name, Supplier<Optional<T>> maker) {
        Optional<T> made = guarded(name, maker, Optional.empty());
        made.ifPresent(running::add);
        return made;
    }

    /**
     * Adds one that the daemon must not run without, unless it is switched off.
     *
     * @return empty only if it is switched off
     * @throws HostException if it cannot be made
     */
    public <T extends Service> Optional<T> require(String name, Supplier<Optional<T>> maker) {
        required.add(name);
        return add(name, () -> makeWithRetries(name, maker));
    }

    private <T> T makeWithRetries(String name, Supplier<T> maker) {
        for (int attempt = 1; ; attempt++) {
            try {
                return maker.get();
            } catch (RuntimeException failure) {
                boolean mayBeTransient =
                        failure instanceof LinuxException
                                || failure.getCause() instanceof LinuxException;
                if (!mayBeTransient || attempt == MAKE_ATTEMPTS || !pause()) {
                    throw failure;
                }
                LOG.log(
                        Level.WARNING,
                        name + " did not start, retrying: " + Failures.text(failure));
            }
        }
    }

    /** Returns false after an interrupt. */
    private static boolean pause() {
        try {
            Thread.sleep(RETRY_FIRST);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Has all of them begin.
     *
     * @throws HostException if the operator has asked for what this host cannot do
     */
    public void begin() {
        forEach(this::begin);
    }

    private void begin(Service service) {
        try {
            service.begin(scheduler);
        } catch (RuntimeException | Error failure) {
            if (failure instanceof HostException || !service.canRetryBegin()) {
                throw failure;
            }
            noteRetry(service, failure);
            Task retry = new Task("start of " + service.name(), () -> retry(service));
            retries.add(retry.backoff(RETRY_FIRST, RETRY_MAX).untilSuccess().quiet());
            scheduler.add(retry);
            retry.triggerAfter(RETRY_FIRST);
        }
    }

    private void retry(Service service) {
        try {
            service.begin(scheduler);
        } catch (RuntimeException | Error failure) {
            noteRetry(service, failure);
            throw failure;
        }
        retrying.remove(service.name());
        LOG.log(Level.INFO, service.name() + " has started");
    }

    /** Logs each reason once. */
    private void noteRetry(Service service, Throwable failure) {
        String why = "did not start, retrying: " + Failures.text(failure);
        if (!why.equals(retrying.put(service.name(), why))) {
            Throwable trace = failure instanceof LinuxException ? null : failure;
            LOG.log(Level.ERROR, service.name() + " " + why, trace);
        }
    }

    public void awaitReady() {
        forEach(Service::awaitReady);
    }

    /** Whether no service holds readiness back. Called on the control loop. */
    public boolean areReady() {
        return retrying.keySet().stream().noneMatch(required::contains)
                && running.stream().allMatch(Service::isReady);
    }

    public void addRoutes(Routes routes) {
        forEach(service -> service.addRoutes(routes));
    }

    public void addPages(Routes routes) {
        forEach(service -> service.addPages(routes));
    }

    public void addSocketRoutes(Routes routes) {
        forEach(service -> service.addSocketRoutes(routes));
    }

    public void addNumbers(Routes routes) {
        forEach(service -> service.addNumbers(routes));
    }

    public List<MetricGroup> metrics() {
        List<MetricGroup> groups = new ArrayList<>();
        forEach(service -> groups.addAll(service.metrics()));
        return groups;
    }

    /** Collects the listening sockets for a successor. */
    public void handOver(Inheritance inheritance, Set<Inheritance.Resource> usable) {
        running.forEach(service -> service.handOver(inheritance, usable));
    }

    /** An operator has stopped the daemon. */
    public void retire() {
        forEach(Service::retire);
    }

    /** An optional service that throws is closed, and left out from then on. */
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
        } catch (RuntimeException | Error failure) {
            if (required.contains(name)) {
                LOG.log(Level.DEBUG, name + " did not start", failure);
                throw new HostException(
                        "the required service "
                                + name
                                + " did not start: "
                                + Failures.text(failure),
                        failure);
            }
            LOG.log(Level.ERROR, name + " did not start; the daemon continues without it", failure);
            failed.put(name, "did not start: " + Failures.text(failure));
            return otherwise;
        }
    }

    /** Adds what each tells of itself, and who does not serve. On the control loop. */
    public Report addTo(Report report) {
        Map<String, String> troubles = new LinkedHashMap<>(failed);
        Report all = report;
        for (Service service : running) {
            all = told(service, all, troubles);
        }
        troubles.putAll(retrying);
        return all.withTroubles(reports(troubles));
    }

    /** The findings of all services, their troubles included. Called on the control loop. */
    public List<FindingReport> findings() {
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
        Map<String, String> pending = Map.copyOf(retrying);
        troubles.putAll(pending);
        troubles.forEach((name, why) -> {
            boolean isDown = pending.containsKey(name) && required.contains(name);
            // A service may give its trouble a reason code of its own.
            if (all.stream().noneMatch(own -> own.matches(name, why))) {
                all.add(FindingReport.of(name, isDown ? down(name, why) : finding(name, why)));
            }
        });
        return all;
    }

    private static Finding down(String service, String trouble) {
        return Finding.fail(
                Reasons.REQUIRED_SERVICE_DOWN,
                service,
                trouble,
                "the daemon is not ready until it has started; see the log");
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
        LOG.log(Level.DEBUG, service.name() + " failed to report its status", failure);
        return "failed to report its status: " + Failures.text(failure);
    }

    @Override
    public void close() {
        for (Task retry : retries) {
            if (!retry.close(RETRY_MAX)) {
                LOG.log(Level.WARNING, "while stopping: a service is still starting");
            }
        }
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
