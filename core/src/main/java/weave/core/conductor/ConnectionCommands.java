package weave.core.conductor;

import java.util.function.Consumer;
import weave.linux.call.CallState;

/**
 * The control thread's way to the conductor for one connection: every call becomes a command. Used
 * on the control thread only.
 */
final class ConnectionCommands {
    private final Conductor conductor;
    private final CallState state;
    private final ControlMessenger messenger;
    private boolean confirmed;
    private boolean stopped;

    /**
     * @param state the control thread's own
     * @param messenger is silenced when the connection is stopped
     */
    ConnectionCommands(Conductor conductor, CallState state, ControlMessenger messenger) {
        this.conductor = conductor;
        this.state = state;
        this.messenger = messenger;
    }

    /** Confirms the connection. Later calls do nothing, nor do calls after {@link #stop}. */
    void confirm(Consumer<Conductor> confirmation) {
        if (!confirmed && !stopped) {
            confirmed = true;
            command(() -> confirmation.accept(conductor));
        }
    }

    /** Whether the connection has been confirmed and not yet stopped. */
    boolean isAlive() {
        return confirmed && !stopped;
    }

    /** Runs something on the conductor's thread; does nothing after {@link #stop}. */
    void tell(Runnable what) {
        if (!stopped) {
            command(what);
        }
    }

    /** Ends the connection. Later calls do nothing. */
    void stop(Consumer<Conductor> end) {
        if (!stopped) {
            stopped = true;
            messenger.stop();
            command(() -> end.accept(conductor));
        }
    }

    private void command(Runnable command) {
        if (!conductor.command(state, command)) {
            throw new IllegalStateException("the conductor no longer accepts commands");
        }
    }
}
