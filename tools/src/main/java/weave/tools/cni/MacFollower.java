package weave.tools.cni;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import weave.kernel.link.Namespace;
import weave.linux.LinuxException;
import weave.tools.support.task.Threads;
import weave.tools.workload.namespace.ContainerInterface;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Rereads a new interface's MAC for a few seconds. A chained plugin such as {@code tuning} may
 * change it after our response, and nothing notifies us of that.
 */
final class MacFollower {
    private static final Logger LOG = System.getLogger("weaved.cni");
    private static final List<Duration> PAUSES =
            List.of(Duration.ofMillis(100), Duration.ofMillis(400), Duration.ofSeconds(2));

    private MacFollower() {}

    /** Returns at once; the caller may close the namespace. */
    static void start(
            WorkloadRegistry registry, Attachment attachment, Namespace namespace, int port) {
        Namespace own = Namespace.ofPath(namespace.path());
        Threads.start("weaved-cni-mac", () -> follow(registry, attachment, own, port));
    }

    private static void follow(
            WorkloadRegistry registry, Attachment attachment, Namespace namespace, int port) {
        try (namespace) {
            ContainerInterface inside =
                    ContainerInterface.withoutRules(namespace, attachment.interfaceName());
            for (Duration pause : PAUSES) {
                Thread.sleep(pause);
                inside.find()
                        .filter(link -> link.peerIndex() == port)
                        .ifPresent(
                                link -> registry.macChanged(attachment.ident(), port, link.mac()));
            }
        } catch (LinuxException gone) {
            LOG.log(Level.DEBUG, "cannot reread the MAC: {0}", gone.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
