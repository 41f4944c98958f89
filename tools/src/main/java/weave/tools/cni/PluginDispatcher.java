package weave.tools.cni;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.Consumer;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;

/** Passes a plugin's call to the handler of its protocol, and turns failures into responses. */
final class PluginDispatcher implements Consumer<PluginCall> {
    private static final Logger LOG = System.getLogger("weaved.cni");

    private final CniHandler cni;
    private final NetavarkHandler netavark;

    PluginDispatcher(CniHandler cni, NetavarkHandler netavark) {
        this.cni = cni;
        this.netavark = netavark;
    }

    @Override
    public void accept(PluginCall call) {
        boolean isNetavark = false;
        CniException failure;
        try {
            Request request = call.question();
            isNetavark = NetavarkHandler.handles(request);
            if (isNetavark) {
                netavark.handle(request, call::answer);
            } else {
                cni.handle(CniRequest.of(request), call);
            }
            // For commands without a result. A second response is not sent.
            call.answer("");
            return;
        } catch (IOException gone) {
            LOG.log(Level.DEBUG, "incomplete request: {0}", gone.getMessage());
            return;
        } catch (CniException refused) {
            LOG.log(Level.DEBUG, "refused: {0}", refused.getMessage());
            failure = refused;
        } catch (RefusalException malformed) {
            failure =
                    new CniException(
                            CniException.BAD_ENVIRONMENT, malformed.getMessage(), malformed);
        } catch (RuntimeException | Error bug) {
            LOG.log(Level.ERROR, "a call of a container runtime failed", bug);
            failure = new CniException(CniException.INTERNAL, "internal error; see weaved's log");
        }
        call.refuse(isNetavark ? failure.netavarkJson() : failure.json());
    }
}
