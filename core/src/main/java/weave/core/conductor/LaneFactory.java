package weave.core.conductor;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.core.engine.Engine;
import weave.core.engine.EngineQueue;
import weave.core.engine.SleeveConnection;
import weave.core.overlay.FrameCipher;
import weave.core.sleeve.LaneNames;

/**
 * Creates a connection's further lanes. That happens on the control thread, which owns ciphers and
 * connection ids, and only for a connection that needs them.
 *
 * @param count of lanes, lane 0 included
 * @param hasFailover whether the neighbour receives at its lanes' ports if the main flow fails
 * @param ciphers gives those of the lanes from 1, once; none if frames are unencrypted
 */
record LaneFactory(
        SleeveConnection main,
        int count,
        boolean hasFailover,
        Supplier<List<FrameCipher>> ciphers,
        Engine engine,
        ConnectionIds ids,
        ControlMessenger messenger,
        ConnectionCommands commands) {

    /** Runs {@code whenReady} on the conductor's thread, unless the connection ends first. */
    void create(Consumer<List<SleeveConnection>> whenReady) {
        messenger.tell(() -> {
            List<SleeveConnection> lanes = create(ciphers.get());
            commands.tell(() -> whenReady.accept(lanes));
        });
    }

    private List<SleeveConnection> create(List<FrameCipher> own) {
        List<SleeveConnection> lanes = new ArrayList<>();
        for (int number = 1; number < count; number++) {
            EngineQueue queue = engine.queueOf(LaneNames.of(main.remotePeer(), number));
            FrameCipher cipher = main.isEncrypted() ? own.get(number - 1) : null;
            lanes.add(
                    main.newLane(
                            ids.next(),
                            number,
                            queue.sender(),
                            cipher == null ? null : queue.sealer(cipher.sealer()),
                            cipher == null ? null : queue.opener(cipher.opener())));
        }
        return List.copyOf(lanes);
    }
}
