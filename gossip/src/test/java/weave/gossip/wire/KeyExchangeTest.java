package weave.gossip.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.peer.PeerName;
import weave.gossip.crypto.KeyPair;
import weave.gossip.crypto.SessionKeys;

/** The introduction with several passwords, ML-KEM and the transition mode. */
class KeyExchangeTest {
    private static final int FLAG_AND_KEY = 1 + KeyPair.KEY_LENGTH;

    private final SecureRandom random = new SecureRandom();

    /** The caller holds the curve25519 secret, so any box under a password would let it guess. */
    @Test
    void shouldSealNothingUnderAPasswordWhenTheCallerHasProvedNone() throws WireException {
        Introduction acceptor = side(false, true, "secret", "other");
        KeyPair caller = KeyPair.generate(random);
        byte[] flag = receive(acceptor, "weave\2\2".getBytes(US_ASCII));
        assertEquals(FLAG_AND_KEY, flag.length);
        assertEquals(0, receive(acceptor, new byte[] {1}).length);
        assertEquals(0, receive(acceptor, caller.publicKey()).length);

        ByteQueue reply = new ByteQueue();
        reply.add(ByteBuffer.wrap(receive(acceptor, new FramingV2().frame(new byte[100]))));

        byte[] box = new FramingV2().next(reply);
        assertEquals(0, reply.length());
        for (String guess : List.of("secret", "other")) {
            byte[] key =
                    SessionKeys.derive(
                            caller,
                            Arrays.copyOfRange(flag, 1, FLAG_AND_KEY),
                            guess.getBytes(US_ASCII));
            assertFalse(MessageCipher.of(key, false).opens(box));
        }
        assertTrue(failure(acceptor).passwordMismatch());
    }

    @Test
    void shouldReportAWrongPasswordAtBothEndsWhenNoneFits() {
        Introduction dialler = side(true, false, "third");
        Introduction acceptor = side(false, true, "first", "second");
        exchange(dialler, acceptor);

        assertEquals("Unable to decrypt TCP msg", failure(dialler).reason());
        assertEquals("Unable to decrypt TCP msg", failure(acceptor).reason());
    }

    @ParameterizedTest
    @CsvSource({"first,0", "second,1", "third,2"})
    void shouldAnswerUnderTheDiallersPasswordWhenItIsOneOfSeveral(String password, int index)
            throws WireException {
        Introduction dialler = side(true, true, password);
        Introduction acceptor = side(false, true, "first", "second", "third");
        exchange(dialler, acceptor);

        assertEquals(index, acceptor.passwordIndex());
        assertTalk(dialler, acceptor);
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void shouldUseMlKemOnlyWhenBothEndsHaveIt(boolean atDialler, boolean atAcceptor)
            throws WireException {
        Introduction dialler = side(true, atDialler, "secret");
        Introduction acceptor = side(false, atAcceptor, "secret");
        exchange(dialler, acceptor);

        for (Introduction end : List.of(dialler, acceptor)) {
            assertEquals(atDialler && atAcceptor, end.featuresKey().isPresent());
            assertFalse(Arrays.equals(end.featuresKey().orElse(null), done(end).sessionKey()));
            assertEquals(Map.of(), done(end).remote().others());
        }
        assertArrayEquals(done(dialler).sessionKey(), done(acceptor).sessionKey());
        assertTalk(dialler, acceptor);
    }

    /** An attacker who breaks curve25519 and learns the password has the features' key. */
    @Test
    void shouldNotOpenMessagesWithTheClassicalKeyWhenMlKemIsUsed() throws WireException {
        Introduction dialler = side(true, true, "secret");
        exchange(dialler, side(false, true, "secret"));
        byte[] framed = done(dialler).encoder().encode(ProtocolMessage.heartbeat());
        byte[] box = Arrays.copyOfRange(framed, Integer.BYTES, framed.length);

        assertTrue(afterFeatures(done(dialler).sessionKey()).opens(box));
        assertFalse(afterFeatures(dialler.featuresKey().orElseThrow()).opens(box));
    }

    private static MessageCipher afterFeatures(byte[] key) {
        MessageCipher cipher = MessageCipher.of(key, true);
        cipher.seal(new byte[0]);
        return cipher;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "not base64!", "AAAA"})
    void shouldFailWhenTheMlKemFeatureIsMalformed(String value) {
        KeyExchangeOptions classical = new KeyExchangeOptions(List.of(), false, false, random);
        Map<String, String> forged = Map.of(KeyExchange.KEM_FEATURE, value);
        for (boolean isVictimDialler : new boolean[] {true, false}) {
            Introduction victim = side(isVictimDialler, true, "secret");
            exchange(
                    victim, new Introduction(terms(!isVictimDialler, "secret", forged), classical));

            assertTrue(failure(victim).reason().startsWith("field WeavedMlKem768: invalid"));
        }
    }

    @ParameterizedTest
    @CsvSource({",false", "secret,true"})
    void shouldFollowTheDiallerWhenInTransition(String password, boolean isEncrypted)
            throws WireException {
        Introduction dialler = new Introduction(terms(true, password, Map.of()));
        Introduction acceptor =
                new Introduction(
                        terms(false, "secret", Map.of()),
                        new KeyExchangeOptions(List.of(), true, true, random));
        exchange(dialler, acceptor);

        assertEquals(isEncrypted, done(acceptor).sessionKey() != null);
        assertTalk(dialler, acceptor);
    }

    private Introduction side(boolean dialler, boolean hybrid, String first, String... others) {
        List<byte[]> rest = Stream.of(others).map(text -> text.getBytes(US_ASCII)).toList();
        return new Introduction(
                terms(dialler, first, Map.of()),
                new KeyExchangeOptions(rest, false, hybrid, random));
    }

    private IntroductionTerms terms(boolean dialler, String password, Map<String, String> more) {
        PeerName name = new PeerName(dialler ? 10 : 11);
        return new IntroductionTerms(
                Features.announced(name, "host", 1, 2, 3, false, List.of("sleeve"), more).toMap(),
                2,
                2,
                password == null ? null : password.getBytes(US_ASCII),
                dialler,
                () -> KeyPair.generate(random));
    }

    private static void exchange(Introduction a, Introduction b) {
        byte[] fromA = a.start();
        byte[] fromB = b.start();
        while (fromA.length + fromB.length > 0) {
            byte[] replyOfB = receive(b, fromA);
            fromA = receive(a, fromB);
            fromB = replyOfB;
        }
    }

    /** Byte by byte, as TCP may deliver it. */
    private static byte[] receive(Introduction to, byte[] bytes) {
        ByteQueue reply = new ByteQueue();
        for (byte one : bytes) {
            if (to.result() instanceof IntroductionResult.Pending) {
                reply.add(ByteBuffer.wrap(to.receive(ByteBuffer.wrap(new byte[] {one}))));
            }
        }
        return reply.take(reply.length());
    }

    private static IntroductionResult.Done done(Introduction end) {
        return assertInstanceOf(IntroductionResult.Done.class, end.result());
    }

    private static IntroductionResult.Failed failure(Introduction end) {
        return assertInstanceOf(IntroductionResult.Failed.class, end.result());
    }

    private static void assertTalk(Introduction a, Introduction b) throws WireException {
        for (List<Introduction> pair : List.of(List.of(a, b), List.of(b, a))) {
            byte[] payload = {1, 2, 3};
            byte[] wire = done(pair.getFirst()).encoder().encode(new ProtocolMessage(4, payload));
            MessageDecoder decoder = done(pair.getLast()).decoder();
            decoder.feed(ByteBuffer.wrap(wire));
            assertArrayEquals(payload, decoder.next().payload());
            assertNull(decoder.next());
        }
    }
}
