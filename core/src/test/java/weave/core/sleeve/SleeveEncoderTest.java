package weave.core.sleeve;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.overlay.FrameOpener;
import weave.core.overlay.FrameSealer;
import weave.testkit.Seed;

final class SleeveEncoderTest {
    private static final long SELF = 0x7A2F9E010203L;
    private static final byte[] KEY = new byte[32];

    private final MemorySink sink = new MemorySink();
    private final UnsafeBuffer zeros = new UnsafeBuffer(new byte[SleeveLayout.PAYLOAD_MAX]);

    @Test
    void shouldSendNothingWhenNothingIsOpen() {
        SleeveEncoder encoder = new SleeveEncoder(SELF, null, sink);
        encoder.flush();
        encoder.flush();
        assertEquals(0, sink.datagrams.size());
    }

    @Test
    void shouldBoundTheFirstFrameByItsPath() {
        SleeveEncoder encoder = new SleeveEncoder(SELF, null, sink);
        encoder.maxPayload(1_472);
        assertFalse(encoder.fits(1_453));
        assertTrue(encoder.fits(1_452));
        assertFalse(append(encoder, SleeveLayout.DF, 1_453));
        assertTrue(append(encoder, SleeveLayout.DF, 1_452));
        assertTrue(append(encoder, SleeveLayout.NON_DF, 1_453));
        assertFalse(append(encoder, SleeveLayout.NON_DF, 65_488));
        assertTrue(append(encoder, SleeveLayout.NON_DF, 65_487));
        encoder.flush();
        assertEquals(List.of(1_473, 1_472, 65_507), lengths());
    }

    @Test
    void shouldLeaveRoomForTheTagWhenItIsLong() {
        SleeveEncoder encoder = new SleeveEncoder(SELF, new LongTag(), sink);
        encoder.maxPayload(1_472);
        assertFalse(encoder.fits(1_413));
        assertTrue(append(encoder, SleeveLayout.DF, 1_412));
        encoder.flush();
        assertEquals(List.of(1_472), lengths());
        assertEquals(102, SleeveLayout.totalOverhead(LongTag.LENGTH));

        Records records = new Records();
        SleeveDecoder decoder = new SleeveDecoder(new LongTag());
        assertEquals(SleeveDecoder.FORGED, records.decode(decoder, new byte[45]));
        assertEquals(SleeveDecoder.OK, records.decode(decoder, sink.datagrams.getFirst().bytes()));
        assertArrayEquals(new byte[1_412], records.delivered.getFirst().frame());
    }

    /** Encrypts nothing and accepts everything, with a tag of 32 bytes. */
    private static final class LongTag implements FrameSealer, FrameOpener {
        static final int LENGTH = 32;

        @Override
        public void seal(MutableDirectBuffer buffer, int offset, int length, long field) {
            buffer.setMemory(offset - LENGTH, LENGTH, (byte) -1);
        }

        @Override
        public boolean open(MutableDirectBuffer buffer, int offset, int length, long field) {
            return true;
        }

        @Override
        public int tagLength() {
            return LENGTH;
        }

        @Override
        public int expectedTagLength() {
            return LENGTH;
        }
    }

    @Test
    void shouldBoundFurtherFramesByTheUnfragmentedPath() {
        SleeveEncoder encoder = new SleeveEncoder(SELF, null, sink);
        encoder.maxPayload(1_472);
        for (int path = 0; path < SleeveLayout.PATHS; path++) {
            assertTrue(append(encoder, path, 1_000));
            assertTrue(append(encoder, path, 438));
            assertTrue(append(encoder, path, 0));
            encoder.flush();
        }
        assertEquals(List.of(1_472, 20, 1_472, 20), lengths());
    }

    @Test
    void shouldKeepToItsRoomWhenThePathWidensWhileADatagramIsOpen() {
        SleeveEncoder encoder = new SleeveEncoder(SELF, null, sink);
        encoder.maxPayload(548);
        append(encoder, SleeveLayout.DF, 60);
        encoder.maxPayload(1_472);
        append(encoder, SleeveLayout.DF, 1_000);
        append(encoder, SleeveLayout.DF, 400);
        encoder.flush();
        assertEquals(List.of(80, 1_434), lengths());
    }

    @Test
    void shouldTakeNoMoreThanAHundredFrames() {
        SleeveEncoder encoder = new SleeveEncoder(SELF, null, sink);
        for (int i = 0; i < 101; i++) {
            assertTrue(append(encoder, SleeveLayout.DF, 60));
        }
        encoder.flush();
        assertEquals(List.of(6 + 100 * 74, 80), lengths());
    }

    @Test
    void shouldSendSpecialFramesAloneAndWhateverThePathCarries() {
        SleeveEncoder encoder = new SleeveEncoder(SELF, null, sink);
        encoder.maxPayload(548);
        append(encoder, SleeveLayout.DF, 60);
        append(encoder, SleeveLayout.NON_DF, 61);
        assertTrue(encoder.appendSpecial(SleeveLayout.DF, SELF, 2, 60_000, 0));
        assertFalse(encoder.appendSpecial(SleeveLayout.DF, SELF, 2, 65_488, 0));
        append(encoder, SleeveLayout.DF, 62);
        encoder.flush();
        assertEquals(List.of(80, 60_020, 82, 81), lengths());
    }

    @Test
    void shouldSealTheSameBytesWhenThePayloadLiesElsewhere() {
        Random random = new Random(Seed.next(SleeveEncoderTest.class));
        MemorySink whole = new MemorySink();
        SleeveEncoder gathering = new SleeveEncoder(SELF, new SecretBoxCipher(KEY, true), sink);
        SleeveEncoder copying = new SleeveEncoder(SELF, new SecretBoxCipher(KEY, true), whole);
        for (int i = 0; i < 200; i++) {
            byte[] frame = new byte[54 + random.nextInt(1_400)];
            random.nextBytes(frame);
            UnsafeBuffer payload = new UnsafeBuffer(frame);
            int at = gathering.claimGathered(SleeveLayout.DF, SELF, 2, 54, frame.length);
            sink.buffer().putBytes(at, frame, 0, 54);
            gathering.submitGathered(SleeveLayout.DF, payload, 54, frame.length - 54);
            copying.append(SleeveLayout.DF, SELF, 2, payload, 0, frame.length);
            copying.flush();
            assertArrayEquals(whole.datagrams.get(i).bytes(), sink.datagrams.get(i).bytes());
        }
    }

    @Test
    void shouldSealFromTheFrameAndRestoreItWhenTheCipherWorksOutOfPlace() {
        Random random = new Random(Seed.next(SleeveEncoderTest.class));
        MemorySink whole = new MemorySink();
        OutOfPlace cipher = new OutOfPlace();
        SleeveEncoder gathering = new SleeveEncoder(SELF, cipher, sink);
        SleeveEncoder copying = new SleeveEncoder(SELF, new SecretBoxCipher(KEY, true), whole);
        // The record's head needs 14 bytes before the frame; with fewer, the payload is copied.
        for (int before = 0; before < 40; before++) {
            int length = 55 + random.nextInt(1_400);
            byte[] memory = new byte[before + length];
            random.nextBytes(memory);
            UnsafeBuffer frame = new UnsafeBuffer(memory.clone());
            int at = gathering.claimGathered(SleeveLayout.DF, SELF, 2, 54, length);
            sink.buffer().putBytes(at, memory, before, 54);
            gathering.submitGathered(SleeveLayout.DF, frame, before + 54, length - 54);
            assertArrayEquals(memory, frame.byteArray());
            copying.append(SleeveLayout.DF, SELF, 2, frame, before, length);
            copying.flush();
            assertArrayEquals(whole.datagrams.getLast().bytes(), sink.datagrams.getLast().bytes());
        }
        assertEquals(40 - 14, cipher.sealedFrom);
    }

    /** Secretbox that claims to need no copy, and counts how often that is used. */
    private static final class OutOfPlace implements FrameSealer {
        private final SecretBoxCipher cipher = new SecretBoxCipher(KEY, true);
        int sealedFrom;

        @Override
        public void seal(MutableDirectBuffer buffer, int offset, int length, long field) {
            cipher.seal(buffer, offset, length, field);
        }

        @Override
        public void seal(
                MutableDirectBuffer buffer,
                int offset,
                int head,
                DirectBuffer text,
                int at,
                int length,
                long field) {
            sealedFrom += head == 0 ? 1 : 0;
            cipher.seal(buffer, offset, head, text, at, length, field);
        }

        @Override
        public boolean sealsOutOfPlace() {
            return true;
        }
    }

    @Test
    void shouldSayWhereTheRestIsWhenThePayloadLiesElsewhereAndNothingIsSealed() {
        SleeveEncoder encoder = new SleeveEncoder(SELF, null, sink);
        UnsafeBuffer payload = new UnsafeBuffer(ByteBuffer.allocateDirect(100));
        for (int path = 0; path < SleeveLayout.PATHS; path++) {
            sink.datagrams.clear();
            append(encoder, path, 60);
            int at = encoder.claimGathered(path, 1, 2, 54, 94);
            sink.buffer().setMemory(at, 54, (byte) 7);
            encoder.submitGathered(path, payload, 10, 40);
            assertEquals(List.of(80, 6 + 14 + 54), lengths());
            assertEquals(path, sink.datagrams.getLast().path());
            assertEquals(payload.addressOffset() + 10, sink.tailAddress);
            assertEquals(40, sink.tailLength);
        }
    }

    @Test
    void shouldTellAMarkedSourceFromItsName() {
        long marked = SELF | SleeveLayout.MARK_PARTIAL_CHECKSUM;
        assertTrue(SleeveLayout.isMarkedPartial(marked));
        assertFalse(SleeveLayout.isMarkedPartial(SELF));
        assertEquals(SELF, SleeveLayout.unmarked(marked));
        assertEquals(SELF, SleeveLayout.unmarked(SELF));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGetEveryFrameAcrossInOrder(boolean sealed) {
        Random random = new Random(Seed.next(SleeveEncoderTest.class));
        SecretBoxCipher cipher = sealed ? new SecretBoxCipher(KEY, true) : null;
        SleeveEncoder encoder = new SleeveEncoder(SELF, cipher, sink);
        List<List<byte[]>> sent = List.of(new ArrayList<>(), new ArrayList<>());
        for (int i = 0; i < 2_000; i++) {
            encoder.maxPayload(500 + random.nextInt(9_000));
            byte[] frame = new byte[random.nextInt(random.nextInt(20) == 0 ? 60_000 : 1_600)];
            random.nextBytes(frame);
            int path = random.nextInt(SleeveLayout.PATHS);
            if (encoder.append(path, i, ~i & 0xFFFF, new UnsafeBuffer(frame), 0, frame.length)) {
                sent.get(path).add(frame);
            }
            if (random.nextInt(5) == 0) {
                encoder.flush();
            }
        }
        encoder.flush();
        assertArrived(sent, cipher);
    }

    private void assertArrived(List<List<byte[]>> sent, SecretBoxCipher cipher) {
        SleeveDecoder decoder = new SleeveDecoder(cipher);
        List<Records> arrived = List.of(new Records(), new Records());
        for (MemorySink.Datagram datagram : sink.datagrams) {
            Records records = arrived.get(datagram.path());
            assertEquals(SELF, SleeveLayout.senderName(new UnsafeBuffer(datagram.bytes()), 0));
            assertEquals(SleeveDecoder.OK, records.decode(decoder, datagram.bytes()));
        }
        for (int path = 0; path < SleeveLayout.PATHS; path++) {
            List<Records.Delivered> delivered = arrived.get(path).delivered;
            assertEquals(sent.get(path).size(), delivered.size());
            for (int i = 0; i < delivered.size(); i++) {
                assertArrayEquals(sent.get(path).get(i), delivered.get(i).frame());
                assertEquals(~delivered.get(i).source() & 0xFFFF, delivered.get(i).destination());
            }
        }
    }

    private boolean append(SleeveEncoder encoder, int path, int length) {
        return encoder.append(path, 1, 2, zeros, 0, length);
    }

    private List<Integer> lengths() {
        return sink.datagrams.stream().map(datagram -> datagram.bytes().length).toList();
    }
}
