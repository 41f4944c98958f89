package weave.gossip.ipam;

import weave.core.peer.PeerName;

/** Grants parts of this peer's free space to other peers. */
final class Donations {
    private final Estate estate;

    Donations(Estate estate) {
        this.estate = estate;
    }

    /**
     * Gives a part of a range to another peer; empty if there is none to give.
     *
     * @param isBlock whether to give one of the {@link Blocks} at most, instead of half
     */
    AddressRange donate(AddressRange from, PeerName to, boolean isBlock) {
        estate.withholdFrom(to);
        if (estate.gate().isClosed() || estate.journal().trouble().isPresent()) {
            return new AddressRange(0, 0);
        }
        AddressRange within = from.intersection(estate.universe());
        AddressRange given;
        if (from.size() == 1 && estate.excluded().mayGrant(from.start(), to)) {
            given = from;
        } else if (isBlock) {
            given = estate.space().donateBlock(within, new Blocks(estate.ring(), within));
        } else {
            given = estate.space().donate(within);
        }
        if (!given.isEmpty()) {
            estate.ring(estate.ring().grant(given, to));
        }
        return given;
    }
}
