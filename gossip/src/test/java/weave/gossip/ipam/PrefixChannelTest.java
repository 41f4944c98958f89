package weave.gossip.ipam;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.ipam.PrefixChannel.Announcement;

class PrefixChannelTest {
    private static final Announcement SENT =
            new Announcement(new PeerName(1), 7, Cidr.parse("fd00::/64"));

    private long runningUid = SENT.uid();
    private final PrefixChannel channel =
            new PrefixChannel(Optional::empty, one -> one.uid() == runningUid);

    @Test
    void shouldForgetAPrefixWhenItsPeerRestarts() {
        channel.onGossip(SENT.encode().getFirst());
        assertEquals(List.of(SENT), channel.current());

        runningUid++;

        assertEquals(List.of(), channel.current());
    }

    @Test
    void shouldIgnoreAMessageWhenItIsInvalid() {
        byte[] message = SENT.encode().getFirst();
        for (int length = 0; length < message.length; length++) {
            channel.onGossip(Arrays.copyOf(message, length));
        }
        for (int index : List.of(0, message.length - 1)) {
            byte[] damaged = message.clone();
            damaged[index] = -1;
            channel.onGossip(damaged);
        }

        assertEquals(List.of(), channel.current());
    }
}
