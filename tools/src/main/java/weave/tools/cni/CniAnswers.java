package weave.tools.cni;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.Supplier;
import weave.tools.support.http.RefusalException;

/** Does what the plugins ask. Any number of threads may. */
final class CniAnswers {
    private static final Logger LOG = System.getLogger("weaved.cni");

    private final CniNetwork network;
    private final MissedDeletions missed;
    private final Survivors survivors;
    private final Supplier<Optional<String>> trouble;

    /**
     * @param trouble why no container can be added now; empty if one can
     */
    CniAnswers(
            CniNetwork network,
            MissedDeletions missed,
            Survivors survivors,
            Supplier<Optional<String>> trouble) {
        this.network = network;
        this.missed = missed;
        this.survivors = survivors;
        this.trouble = trouble;
    }

    /** Answers, and goes on with what the plugin need not wait for. */
    void answer(PluginCall plugin) {
        try {
            CniCall call = CniCall.of(plugin.question());
            LOG.log(Level.DEBUG, "{0} {1}", call.command(), call.attachment());
            switch (call.command()) {
                case ADD -> {
                    missed.makeUp();
                    network.add(call, result -> plugin.answer(result.json(call.version()) + "\n"));
                }
                case DEL -> network.delete(call.attachment());
                case CHECK -> network.check(call);
                // Another runtime's containers are not in this one's list, but they live.
                case GC -> survivors.look();
                case STATUS ->
                        trouble.get()
                                .ifPresent(why -> {
                                    throw new CniException(CniException.NOT_AVAILABLE, why);
                                });
            }
            plugin.answer("");
        } catch (IOException gone) {
            LOG.log(Level.DEBUG, "not asked: {0}", gone.getMessage());
        } catch (CniException refused) {
            LOG.log(Level.DEBUG, "refused: {0}", refused.getMessage());
            plugin.refuse(refused);
        } catch (RefusalException malformed) {
            plugin.refuse(
                    new CniException(
                            CniException.BAD_ENVIRONMENT, malformed.getMessage(), malformed));
        } catch (RuntimeException | Error bug) {
            LOG.log(Level.ERROR, "a call of a container runtime failed", bug);
            plugin.refuse(
                    new CniException(CniException.INTERNAL, "internal error; see weaved's log"));
        }
    }
}
