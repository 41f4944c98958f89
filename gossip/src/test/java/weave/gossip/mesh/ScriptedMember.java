package weave.gossip.mesh;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import weave.core.peer.PeerName;
import weave.gossip.crypto.KeyPair;
import weave.gossip.handshake.Authenticator;
import weave.gossip.handshake.Transcript;
import weave.gossip.join.JoinRequest;
import weave.gossip.join.MemberProof;
import weave.gossip.join.MembershipMessage;
import weave.gossip.membership.Credential;
import weave.gossip.membership.Digest;
import weave.gossip.membership.FieldWriter;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SigningKey;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.wire.Features;
import weave.gossip.wire.Introduction;
import weave.gossip.wire.IntroductionResult;
import weave.gossip.wire.IntroductionTerms;
import weave.gossip.wire.KeyExchangeOptions;
import weave.gossip.wire.ProtocolMessage;
import weave.gossip.wire.WireException;

/** Either end of one connection, with the secret and proofs that a test chooses. */
final class ScriptedMember implements WireListener, Transport.DialHandler, Authenticator {
    static final InetAddress HOST = TestPeer.hostOf(99);

    /** The header and the flag come before the X25519 key. */
    private static final int KEY_AT = 8;

    private static final List<String> BASE64_FEATURES =
            List.of(MemberProof.FEATURE, JoinRequest.FEATURE, "WeavedMlKem768");

    PeerName name = TestPeer.nameOf(99);
    byte[] secret;
    int version = 2;
    boolean usesMlKem = true;

    /** Replaces both X25519 keys on the wire by a point of low order. */
    boolean zeroesKeys;

    final Map<String, String> features = new HashMap<>();

    /** Further features, from the hash that this end signs. */
    Function<byte[], Map<String, String>> proofs = _ -> Map.of();

    Map<String, String> remote = Map.of();
    Transcript transcript;
    final List<ProtocolMessage> received = new ArrayList<>();
    boolean isClosed;

    private final StringBuilder heard = new StringBuilder();
    private Introduction introduction;
    private IntroductionResult.Done done;
    private Wire wire;
    private int bytesRead;
    private int bytesWritten;

    ScriptedMember(byte[] secret) {
        this.secret = secret;
    }

    /** One that does the handshake as the identity's host would. */
    static ScriptedMember of(HostIdentity identity, boolean dialler) {
        ScriptedMember end = new ScriptedMember(identity.networkKey());
        end.name = identity.certificate().name();
        return end.proving(identity.network(), identity.key(), identity.credential(), dialler);
    }

    ScriptedMember proving(Digest network, SigningKey key, Credential credential, boolean dialler) {
        proofs =
                hash -> {
                    FieldWriter signed =
                            new FieldWriter().bytes(network.bytes()).bytes(name.toBytes());
                    String context = dialler ? "weaved dialler" : "weaved acceptor";
                    byte[] signature = key.sign(context, signed.bytes(hash).toBytes());
                    MemberProof proof =
                            new MemberProof(network, key.publicKey(), signature, credential);
                    return Map.of(MemberProof.FEATURE, proof.toFeature());
                };
        return this;
    }

    void dial(InMemoryNetwork network, TestPeer other) {
        prepare(true);
        InetSocketAddress address = new InetSocketAddress(other.host, MeshConfig.PORT_DEFAULT);
        network.transport(HOST).connect(HOST, address, this);
    }

    /** Accepts one connection. */
    Transport.Listener listen(InMemoryNetwork network) {
        prepare(false);
        try {
            InetSocketAddress address = new InetSocketAddress(HOST, MeshConfig.PORT_DEFAULT);
            Transport.Listener port = network.transport(HOST).listen(address, this::connected);
            port.acceptOne();
            return port;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isIntroduced() {
        return done != null;
    }

    /** Whether a host's name or nickname was in anything that this end could read or decrypt. */
    boolean hasLearned(TestMember host) {
        String binary = new String(host.peer.name.toBytes(), ISO_8859_1);
        return List.of(host.peer.name.toString(), binary, host.toString()).stream()
                .anyMatch(heard.toString()::contains);
    }

    List<MembershipMessage> membershipMessages() throws MembershipException {
        List<MembershipMessage> messages = new ArrayList<>();
        for (ProtocolMessage message : received) {
            if (message.tag() == ProtocolMessage.MEMBERSHIP) {
                messages.add(MembershipMessage.decode(message.payload()));
            }
        }
        return messages;
    }

    void send(ProtocolMessage message) {
        try {
            write(done.encoder().encode(message));
        } catch (WireException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public Map<String, String> offer(byte[] hash) {
        return proofs.apply(hash);
    }

    @Override
    public void examine(Map<String, String> theirs, int index, Optional<Transcript> hashes) {
        remote = theirs;
        transcript = hashes.orElse(null);
        theirs.forEach((feature, value) -> heard.append(feature).append(decoded(feature, value)));
    }

    @Override
    public Map<String, String> answer(Map<String, String> own) {
        Map<String, String> all = new HashMap<>(own);
        all.putAll(proofs.apply(transcript == null ? new byte[32] : transcript.ofAcceptor()));
        return all;
    }

    @Override
    public void connected(Wire connected) {
        wire = connected;
        wire.start(this);
        write(introduction.start());
    }

    @Override
    public void failed(String reason) {
        throw new AssertionError(reason);
    }

    @Override
    public void received(byte[] chunk) {
        heard.append(new String(chunk, ISO_8859_1));
        ByteBuffer bytes = ByteBuffer.wrap(altered(chunk, bytesRead));
        bytesRead += chunk.length;
        if (done != null) {
            done.decoder().feed(bytes);
        } else if (introduction.result() instanceof IntroductionResult.Pending) {
            write(introduction.receive(bytes));
        }
        if (introduction.result() instanceof IntroductionResult.Done result) {
            done = result;
            readMessages();
        }
    }

    @Override
    public void writable() {}

    @Override
    public void closed(String reason) {
        isClosed = true;
    }

    /** A kilobyte of random bytes in Base64 spells a nickname once in 150,000 handshakes. */
    private static String decoded(String feature, String value) {
        return BASE64_FEATURES.contains(feature)
                ? new String(Base64.getDecoder().decode(value), ISO_8859_1)
                : value;
    }

    private void prepare(boolean dialler) {
        SecureRandom random = new SecureRandom();
        Features own =
                Features.announced(name, "script", 77, 1, 5, false, List.of("sleeve"), features);
        introduction =
                new Introduction(
                        new IntroductionTerms(
                                own.toMap(),
                                1,
                                version,
                                secret,
                                dialler,
                                () -> KeyPair.generate(random)),
                        new KeyExchangeOptions(List.of(), false, usesMlKem, random),
                        this);
    }

    private void readMessages() {
        try {
            for (ProtocolMessage m = done.decoder().next(); m != null; m = done.decoder().next()) {
                received.add(m);
                heard.append(new String(m.payload(), ISO_8859_1));
            }
        } catch (WireException _) {
            wire.close();
            isClosed = true;
        }
    }

    private void write(byte[] bytes) {
        wire.write(altered(bytes, bytesWritten));
        bytesWritten += bytes.length;
    }

    private byte[] altered(byte[] bytes, int offset) {
        byte[] copy = bytes.clone();
        if (zeroesKeys) {
            int from = Math.clamp(KEY_AT - offset, 0, copy.length);
            int to = Math.clamp(KEY_AT + KeyPair.KEY_LENGTH - offset, 0, copy.length);
            Arrays.fill(copy, from, to, (byte) 0);
        }
        return copy;
    }
}
