package weave.core.conductor;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import weave.core.conductor.CountExchange.Counts;
import weave.core.conductor.CountExchange.Round;
import weave.core.conductor.PathLadder.Step;
import weave.core.engine.FastPath;
import weave.core.fastdp.FastControl;
import weave.core.fastdp.FrameCounts;

/**
 * Compares the frame counts of one fast datapath with the neighbour's, and moves frames off a path
 * that loses them while heartbeats pass. Used on the conductor's thread, except {@link
 * #lossPerMille}.
 */
final class FastCountWatch implements CountExchange.Actions {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    private final ConductedFastPath owner;
    private final FastCarrier carrier;
    private final ControlMessenger messenger;
    private final PathLadder ladder;
    private final BooleanSupplier hasSleeve;
    private final CountExchange exchange = new CountExchange(this);
    private final MismatchDetector detector = new MismatchDetector();
    private String evidence = "";
    private boolean isPlainThere;

    /**
     * @param hasSleeve whether sleeve to this neighbour is established
     */
    FastCountWatch(
            ConductedFastPath owner,
            FastCarrier carrier,
            ControlMessenger messenger,
            PathLadder ladder,
            BooleanSupplier hasSleeve) {
        this.owner = owner;
        this.carrier = carrier;
        this.messenger = messenger;
        this.ladder = ladder;
        this.hasSleeve = hasSleeve;
    }

    void control(int tag, byte[] payload, long nowNanos) {
        if (tag != FastControl.PLAIN_PATH) {
            exchange.control(tag, payload, nowNanos);
        } else if (payload.length > 0) {
            isPlainThere = payload[0] != 0;
            holdPlainPath();
        }
    }

    /** Whether {@link #poll} is due now. */
    boolean isAsked() {
        return exchange.isAsked();
    }

    /** To be called whenever a timer of the connection fires. */
    void poll(long nowNanos) {
        if (ladder.retry(nowNanos)) {
            String path = ladder.isPlain() ? "the plain kernel path" : "the fastest path";
            LOG.log(Level.INFO, owner.logName() + "retrying " + path);
            apply(nowNanos);
        }
        exchange.poll(owner.path().carries(), nowNanos);
    }

    int lossPerMille(long nowNanos) {
        return exchange.lossPerMille(nowNanos);
    }

    @Override
    public Optional<Counts> counts() {
        FastPath path = owner.path();
        FrameCounts agents =
                new FrameCounts(path.framesSent(), path.framesReceived(), path.bytesReceived());
        return carrier.counts(path.remotePeer()).map(agents::plus).map(owner::withHeartbeats);
    }

    @Override
    public void sendControl(int tag, byte[] payload) {
        messenger.sendControl(tag, payload);
    }

    @Override
    public boolean measured(Round round, long nowNanos) {
        Optional<String> found = detector.take(round);
        // A path that carries some frames is better than none.
        if (found.isPresent() && (ladder.below() != Step.SLEEVE || hasSleeve.getAsBoolean())) {
            evidence = found.get();
            ladder.stepDown(nowNanos);
            apply(nowNanos);
            return true;
        }
        return detector.isSuspicious();
    }

    private void apply(long nowNanos) {
        // The bypass has a part at each end: direct sending here, and steering there.
        sendControl(FastControl.PLAIN_PATH, new byte[] {(byte) (ladder.isPlain() ? 1 : 0)});
        holdPlainPath();
        owner.mismatch(ladder.step() == Step.SLEEVE ? evidence : "", nowNanos);
    }

    private void holdPlainPath() {
        String theirs = isPlainThere ? "the peer reports lost frames" : "";
        carrier.holdPlainPath(owner.path().remotePeer(), ladder.isPlain() ? evidence : theirs);
    }
}
