package weave.bench.scenario;

import org.agrona.MutableDirectBuffer;
import weave.core.forward.Verdict;
import weave.core.frame.FrameClass;
import weave.core.overlay.FrameSealer;
import weave.core.sleeve.Oversize;
import weave.core.sleeve.PathDecision;
import weave.core.sleeve.SleeveDecoder;
import weave.core.sleeve.SleeveEncoder;
import weave.core.sleeve.SleeveLayout;

/** Measures what both agents do for a frame, with memory in place of the network. */
final class EngineWork implements Work {
    private final MemorySink wire = new MemorySink();
    private final Frames frames;
    private final MutableDirectBuffer buffer;
    private final Egress egress;
    private final SleeveEncoder encoder;
    private final SleeveDecoder decoder;
    private final Ingress ingress;
    private final int mtu;

    EngineWork(int frameLength, Sealing sealing) {
        frames = Frames.udp(frameLength);
        buffer = frames.buffer();
        egress = new Egress(frames);
        FrameSealer sealer = sealing.sealer();
        int tagLength = sealer == null ? 0 : sealer.tagLength();
        encoder = new SleeveEncoder(Names.SELF, sealer, wire);
        decoder = new SleeveDecoder(sealing.opener());
        ingress = new Ingress(frames);
        int maxPayload = Path.maxPayload(frameLength, tagLength);
        encoder.maxPayload(maxPayload);
        mtu = maxPayload + SleeveLayout.UDP_OVERHEAD - SleeveLayout.totalOverhead(tagLength);
    }

    @Override
    public int frames() {
        return frames.count();
    }

    @Override
    public long run() {
        long nowNanos = System.nanoTime();
        wire.clear();
        for (int i = 0; i < frames.count(); i++) {
            send(frames.offset(i), nowNanos);
        }
        encoder.flush();
        ingress.begin(nowNanos);
        for (int i = 0; i < wire.count(); i++) {
            decoder.decode(wire.buffer(), wire.offset(i), wire.length(i), ingress);
        }
        return ingress.delivered();
    }

    private void send(int offset, long nowNanos) {
        long verdict = egress.decide(buffer, offset, nowNanos);
        if (Verdict.kind(verdict) != Verdict.UNICAST) {
            return;
        }
        long destination = Verdict.peer(verdict);
        long hop = egress.snapshot().nextHop(destination);
        int length = frames.length();
        int frameClass = FrameClass.of(buffer, offset, length);
        if (hop == destination
                && !Oversize.exceeds(length, mtu)
                && PathDecision.decide(frameClass, false) == SleeveLayout.DF) {
            encoder.append(SleeveLayout.DF, Names.SELF, destination, buffer, offset, length);
        }
    }

    /** The hash of the frames as they arrived, and of how many were delivered. */
    @Override
    public int hash() {
        ByteHash hash = new ByteHash();
        hash.add(ingress.delivered());
        hash.add(wire.hash());
        return hash.value();
    }

    @Override
    public void close() {
        wire.close();
        frames.close();
    }
}
