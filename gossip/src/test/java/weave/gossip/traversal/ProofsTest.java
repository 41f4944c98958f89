package weave.gossip.traversal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.mesh.Transport;
import weave.gossip.mesh.Wire;
import weave.gossip.mesh.WireListener;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.testkit.Seed;

/** Proofs on the wires of an in-memory network, where host 2 screens its port. */
class ProofsTest {
    private static final PeerName ONE = new PeerName(1);
    private static final PeerName TWO = new PeerName(2);
    private static final InetSocketAddress PORT =
            new InetSocketAddress(InetAddress.ofLiteral("10.0.0.2"), 6783);

    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network =
            new InMemoryNetwork(loop, new Random(Seed.next(ProofsTest.class)));
    private final Invitations invitations = new Invitations(loop);
    private final Secret secret = secret(1);
    private final Proofs caller = new Proofs(loop, secret, ONE, TWO);
    private final Proofs callee = new Proofs(loop, secret, TWO, ONE);
    private final List<Wire> called = new ArrayList<>();
    private final List<Wire> invited = new ArrayList<>();
    private final List<Wire> ordinary = new ArrayList<>();
    private Transport.Listener listener;

    @BeforeEach
    void listen() throws IOException {
        listener =
                network.transport(PORT.getAddress())
                        .listen(PORT, wire -> invitations.screen(wire, ordinary::add));
    }

    @Test
    void shouldPassOnWhatFollowsWhenBothProofsHold() {
        callee.invite(
                invitations,
                "private",
                _ -> true,
                wire -> wire.write("weave".getBytes(StandardCharsets.US_ASCII)));

        dial(wire -> caller.call(wire, "private", called::add));

        assertEquals("weave", received(called.getFirst()));
        assertEquals(List.of(), ordinary);
    }

    @Test
    void shouldCloseWhenTheSecretTheLabelOrTheSpeakerDiffers() {
        invite();

        dial(wire -> new Proofs(loop, secret(2), ONE, TWO).call(wire, "private", called::add));
        dial(wire -> caller.call(wire, "advertised", called::add));
        dial(wire -> callee.call(wire, "private", called::add));

        assertEquals(List.of(), called);
        assertEquals(List.of(), invited);
        assertEquals(0, network.wireCount());
    }

    @Test
    void shouldRefuseAProofWhenItHasBeenUsed() {
        invite();
        callee.invite(invitations, "tunnel", _ -> true, invited::add);

        dial(wire -> caller.call(wire, "private", called::add));
        dial(wire -> caller.call(wire, "private", called::add));

        assertEquals(1, called.size());
        assertEquals(1, invited.size());
    }

    @Test
    void shouldCloseWhenTheReplyIsThePeersOwnCall() {
        dial(wire -> caller.call(wire, "private", called::add), 0);

        // A stranger has received this proof from host 2, and plays it back.
        callee.call(ordinary.getFirst(), "private", invited::add);
        loop.run(2 * Proofs.TIMEOUT_NANOS);

        assertEquals(List.of(), called);
        assertEquals(0, network.wireCount());
    }

    @Test
    void shouldTreatACallerAsOrdinaryWhenItSendsAMeshHeaderOrNothing() {
        invite();

        dial(wire -> wire.write("weave".getBytes(StandardCharsets.US_ASCII)));
        dial(_ -> {});

        assertEquals(List.of("weave", ""), ordinary.stream().map(this::received).toList());
        assertEquals(List.of(), invited);
    }

    @Test
    void shouldPrimeInOrderWhenAPunchedConnectionIsProved() {
        List<String> steps = new ArrayList<>();
        dial(called::add);

        callee.exchange(
                ordinary.getFirst(),
                "punched",
                false,
                () -> steps.add("second primes"),
                _ -> steps.add("second begins"));
        caller.exchange(
                called.getFirst(),
                "punched",
                true,
                () -> steps.add("first primes"),
                _ -> steps.add("first begins"));
        loop.run(Proofs.TIMEOUT_NANOS);

        assertEquals(
                List.of("first primes", "second primes", "second begins", "first begins"), steps);
    }

    private void invite() {
        callee.invite(invitations, "private", _ -> true, invited::add);
    }

    private void dial(Consumer<Wire> onConnected) {
        dial(onConnected, 2 * Proofs.TIMEOUT_NANOS);
    }

    private void dial(Consumer<Wire> onConnected, long afterwardsNanos) {
        listener.acceptOne();
        network.transport(InetAddress.ofLiteral("10.0.0.1"))
                .connect(
                        null,
                        PORT,
                        new Transport.DialHandler() {
                            @Override
                            public void connected(Wire wire) {
                                onConnected.accept(wire);
                            }

                            @Override
                            public void failed(String reason) {
                                throw new AssertionError(reason);
                            }
                        });
        loop.run(TimeUnit.MILLISECONDS.toNanos(20) + afterwardsNanos);
    }

    private String received(Wire wire) {
        StringBuilder text = new StringBuilder();
        wire.start(
                new WireListener() {
                    @Override
                    public void received(byte[] chunk) {
                        text.append(new String(chunk, StandardCharsets.US_ASCII));
                    }

                    @Override
                    public void writable() {}

                    @Override
                    public void closed(String reason) {
                        text.append(reason);
                    }
                });
        loop.run(Proofs.TIMEOUT_NANOS);
        return text.toString();
    }

    private static Secret secret(int number) {
        byte[] bytes = new byte[Secret.LENGTH];
        bytes[0] = (byte) number;
        return new Secret(bytes);
    }
}
