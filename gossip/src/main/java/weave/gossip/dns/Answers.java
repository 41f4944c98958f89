package weave.gossip.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * All answers about one name, ready to be sent. A record here is the part of an answer that follows
 * the name, RFC 1035, section 4.1.3:
 *
 * <pre>
 *   0      2       4       8          10
 *   | type | class |  TTL  | length n | data, n bytes |
 * </pre>
 *
 * Immutable.
 */
public final class Answers {
    private static final byte[][] NONE = {};
    private static final int RECORD_HEAD = 10;
    private static final short CLASS_INTERNET = 1;

    /** The first label of the address to which RFC 2142 has people write. */
    private static final byte[] HOSTMASTER = "\12hostmaster".getBytes(StandardCharsets.US_ASCII);

    private final byte[][] addresses;
    private final byte[][] addresses6;
    private final byte[][] services;
    private final byte[][] aliases;
    private final byte[][] pointers;
    private final byte[] target;

    private Answers(List<RecordData> data, byte[] pointer, int ttlSeconds) {
        addresses = records(data, RecordType.A, ttlSeconds);
        addresses6 = records(data, RecordType.AAAA, ttlSeconds);
        services = records(data, RecordType.SRV, ttlSeconds);
        // A name has one alias at most: the first counts.
        aliases = first(records(data, RecordType.CNAME, ttlSeconds));
        pointers =
                pointer == null ? NONE : new byte[][] {record(RecordType.PTR, ttlSeconds, pointer)};
        target =
                data.stream()
                        .filter(RecordData.Alias.class::isInstance)
                        .map(RecordData::wire)
                        .findFirst()
                        .orElse(null);
    }

    /** Makes the answers about a name that stands for these data, in order. */
    static Answers of(List<RecordData> data, int ttlSeconds) {
        return new Answers(data, null, ttlSeconds);
    }

    /** Makes the answer about an address that has this name; empty if the name cannot be told. */
    static Optional<Answers> pointer(String hostname, int ttlSeconds) {
        return DnsName.wire(hostname).map(name -> new Answers(List.of(), name, ttlSeconds));
    }

    /**
     * The record that says who is responsible for our domain, RFC 1035, section 3.3.13: itself, as
     * each host answers for all. Nobody copies it from host to host, so its times mean nothing but
     * the last, for how long others may remember that there is no such name.
     *
     * @param domain the bytes of its name
     */
    public static byte[] authority(byte[] domain) {
        int times = 5 * Integer.BYTES;
        ByteBuffer data = ByteBuffer.allocate(2 * domain.length + HOSTMASTER.length + times);
        data.put(domain).put(HOSTMASTER).put(domain);
        data.putInt(1).putInt(3_600).putInt(600).putInt(86_400).putInt(Nameserver.TTL_DEFAULT);
        return record(RecordType.SOA, Nameserver.TTL_DEFAULT, data.array());
    }

    /** The records of a type; never {@code null}, not to be changed. */
    public byte[][] records(int type) {
        return switch (type) {
            case RecordType.A -> addresses;
            case RecordType.AAAA -> addresses6;
            case RecordType.SRV -> services;
            case RecordType.CNAME -> aliases;
            case RecordType.PTR -> pointers;
            default -> NONE;
        };
    }

    /** The address in an A or AAAA record. */
    public static InetAddress address(byte[] record) {
        try {
            return InetAddress.getByAddress(Arrays.copyOfRange(record, RECORD_HEAD, record.length));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("not an address record", e);
        }
    }

    /** Whether the name exists without any record. */
    boolean isEmpty() {
        return addresses.length
                        + addresses6.length
                        + services.length
                        + aliases.length
                        + pointers.length
                == 0;
    }

    /** The name that this one is an alias of, in bytes, not to be changed; {@code null} if none. */
    public byte[] target() {
        return target;
    }

    private static byte[][] records(List<RecordData> data, int type, int ttlSeconds) {
        List<byte[]> records = new ArrayList<>();
        for (RecordData one : data) {
            if (one.type() == type) {
                records.add(record(type, ttlSeconds, one.wire()));
            }
        }
        return records.isEmpty() ? NONE : records.toArray(NONE);
    }

    private static byte[][] first(byte[][] records) {
        return records.length < 2 ? records : new byte[][] {records[0]};
    }

    private static byte[] record(int type, int ttlSeconds, byte[] data) {
        return ByteBuffer.allocate(RECORD_HEAD + data.length)
                .putShort((short) type)
                .putShort(CLASS_INTERNET)
                .putInt(ttlSeconds)
                .putShort((short) data.length)
                .put(data)
                .array();
    }
}
