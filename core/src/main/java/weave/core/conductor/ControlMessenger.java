package weave.core.conductor;

import java.util.concurrent.Executor;
import weave.core.overlay.OverlayListener;
import weave.core.overlay.Reachability;

/**
 * Has the control thread tell an overlay's listener what the conductor has found out. What arrives
 * there after the connection was stopped is dropped.
 */
final class ControlMessenger {
    private final Executor control;
    private final OverlayListener listener;

    /** Used on the control thread only. */
    private boolean stopped;

    ControlMessenger(Executor control, OverlayListener listener) {
        this.control = control;
        this.listener = listener;
    }

    void established() {
        tell(listener::established);
    }

    void failed(String reason) {
        tell(() -> listener.failed(reason));
    }

    void unhealthy(String reason) {
        tell(() -> listener.unhealthy(reason));
    }

    void recovered() {
        tell(listener::recovered);
    }

    void reachability(Reachability state) {
        tell(() -> listener.reachability(state));
    }

    void sendControl(int tag, byte[] payload) {
        tell(() -> listener.sendControl(tag, payload));
    }

    /** Silences the listener. Called on the control thread. */
    void stop() {
        stopped = true;
    }

    void tell(Runnable message) {
        control.execute(() -> {
            if (!stopped) {
                message.run();
            }
        });
    }
}
