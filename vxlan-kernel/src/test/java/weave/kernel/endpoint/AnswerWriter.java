package weave.kernel.endpoint;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import weave.core.policy.AddressPrefix;

/** Writes the records of an answer, and compresses names at random as resolvers may. */
final class AnswerWriter {
    private static final int POINTER_MAX = 0x3FFF;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final Map<String, Integer> suffixes = new HashMap<>();
    private final Random random;
    private int records;

    AnswerWriter(Random random, int id, String question) {
        this.random = random;
        bytes.writeBytes(
                Arrays.copyOf(DnsMessages.message(id, DnsMessages.ANSWER, "a", List.of()), 12));
        bytes.writeBytes(name(question, bytes.size()));
        bytes.writeBytes(new byte[] {0, DnsMessages.TYPE_A, 0, 1});
    }

    private byte[] name(String name, int offset) {
        Integer earlier = suffixes.get(name);
        if (earlier != null && random.nextInt(4) > 0) {
            return ByteBuffer.allocate(2).putShort((short) (0xC000 | earlier)).array();
        }
        if (offset <= POINTER_MAX) {
            suffixes.putIfAbsent(name, offset);
        }
        String[] parts = name.split("\\.", 2);
        byte[] first = DnsMessages.name(parts[0]);
        return parts.length == 1
                ? first
                : Packets.joined(
                        Arrays.copyOf(first, first.length - 1),
                        name(parts[1], offset + first.length - 1));
    }

    /** A record whose data is a name. */
    AnswerWriter named(String owner, int type, int ttl, String target) {
        byte[] first = name(owner, bytes.size());
        return add(
                DnsMessages.record(
                        first, type, ttl, name(target, bytes.size() + first.length + 10)));
    }

    AnswerWriter alias(String owner, int ttl, String target) {
        return named(owner, DnsMessages.TYPE_CNAME, ttl, target);
    }

    AnswerWriter address(String owner, int ttl, AddressPrefix address) {
        return add(DnsMessages.record(name(owner, bytes.size()), address, ttl));
    }

    AnswerWriter other(String owner, int type, int ttl, byte[] data) {
        return add(DnsMessages.record(name(owner, bytes.size()), type, ttl, data));
    }

    private AnswerWriter add(byte[] record) {
        bytes.writeBytes(record);
        records++;
        return this;
    }

    byte[] message() {
        return ByteBuffer.wrap(bytes.toByteArray()).putShort(6, (short) records).array();
    }
}
