package weave.bench.carrier;

import static weave.kernel.uplink.OffloadLimits.RAISED;

import java.util.List;
import weave.bench.lab.BenchException;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.uplink.LinkOffloads;
import weave.kernel.uplink.OffloadLimits;

/** A carrier with BIG TCP. weaved raises the limits itself; for a reference, this class does. */
public final class BigTcp implements Carrier {
    public static final String FLAG = "--big-tcp=on";

    private final String name;
    private final Carrier carrier;
    private final boolean isWeaved;
    private Lab lab;

    private BigTcp(String name, Carrier carrier, boolean isWeaved) {
        this.name = name;
        this.carrier = carrier;
        this.isWeaved = isWeaved;
    }

    /** For daemons with {@link #FLAG}. Measurements count only while BIG TCP is on. */
    public static BigTcp ofWeaved(Carrier weaved) {
        return new BigTcp(weaved.name(), weaved, true);
    }

    public static BigTcp ofReference(String name, Carrier reference) {
        return new BigTcp(name, reference, false);
    }

    /** Whether this kernel's VXLAN has BIG TCP. */
    public static boolean isSupported() {
        try (Namespace trial = Namespace.create("big")) {
            trial.ip("link add trial type vxlan id 1 dstport 4789");
            return trial.call(() -> {
                try (Links links = new Links();
                        LinkOffloads offloads = new LinkOffloads()) {
                    return links.byName("trial")
                            .flatMap(offloads::read)
                            .filter(state -> state.sizeMax() >= RAISED)
                            .isPresent();
                }
            });
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> programs() {
        return carrier.programs();
    }

    @Override
    public String version() {
        return carrier.version() + ", with BIG TCP";
    }

    @Override
    public boolean needsWarmUp() {
        return carrier.needsWarmUp();
    }

    @Override
    public Ends up(Lab own) {
        lab = own;
        Ends ends = carrier.up(own);
        for (Side side : Side.values()) {
            if (isWeaved) {
                Patience.until(Patience.SOON, () -> failure(side), () -> isOn(side));
            } else {
                raiseAll(own.host(side));
                raiseAll(own.container(side));
            }
        }
        return ends;
    }

    private static void raiseAll(Namespace namespace) {
        namespace.call(() -> {
            try (Links links = new Links();
                    LinkOffloads offloads = new LinkOffloads()) {
                for (Link link : links.all()) {
                    offloads.read(link)
                            .filter(state -> state.sizeMax() >= RAISED)
                            .ifPresent(_ -> offloads.set(link, OffloadLimits.of(RAISED)));
                }
            }
            return null;
        });
    }

    private String status(Side side) {
        return WeavedStatus.report(lab.host(side)).at("/BigTCP/Status").asText();
    }

    private boolean isOn(Side side) {
        return status(side).startsWith("on");
    }

    private String failure(Side side) {
        return name + ": BIG TCP is " + status(side);
    }

    @Override
    public void verifyPath() {
        if (isWeaved && !isOn(Side.LEFT)) {
            throw new BenchException("measurement discarded: " + failure(Side.LEFT));
        }
        carrier.verifyPath();
    }
}
