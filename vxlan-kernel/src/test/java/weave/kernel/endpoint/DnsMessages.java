package weave.kernel.endpoint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import weave.core.policy.AddressPrefix;

/** DNS messages from their parts. */
final class DnsMessages {
    static final int QUERY = 0x0100;
    static final int ANSWER = 0x8180;
    static final int TYPE_A = 1;
    static final int TYPE_CNAME = 5;
    static final int TYPE_TXT = 16;
    static final int TYPE_AAAA = 28;

    private DnsMessages() {}

    /** Labels are separated by dots; a {@code |} stands for a dot inside a label. */
    static byte[] name(String name) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (String label : name.split("\\.", -1)) {
            bytes.write(label.length());
            bytes.writeBytes(label.replace('|', '.').getBytes(ISO_8859_1));
        }
        bytes.write(0);
        return bytes.toByteArray();
    }

    static byte[] toQuestion() {
        return new byte[] {(byte) 0xC0, 12};
    }

    static byte[] message(int id, int flags, String name, List<byte[]> answers) {
        byte[] header =
                ByteBuffer.allocate(12)
                        .putShort((short) id)
                        .putShort((short) flags)
                        .putShort((short) 1)
                        .putShort((short) answers.size())
                        .array();
        byte[] records = Packets.joined(answers.toArray(byte[][]::new));
        return Packets.joined(header, name(name), new byte[] {0, TYPE_A, 0, 1}, records);
    }

    static byte[] record(byte[] owner, int type, int ttl, byte[] data) {
        ByteBuffer header = ByteBuffer.allocate(10).putShort((short) type).putShort((short) 1);
        return Packets.joined(
                owner, header.putInt(ttl).putShort((short) data.length).array(), data);
    }

    static byte[] record(byte[] owner, AddressPrefix address, int ttl) {
        byte[] bytes =
                ByteBuffer.allocate(16).putLong(address.high()).putLong(address.low()).array();
        return address.isIpv4()
                ? record(owner, TYPE_A, ttl, Arrays.copyOfRange(bytes, 12, 16))
                : record(owner, TYPE_AAAA, ttl, bytes);
    }

    static byte[] answer(int id, String name, int ttl, List<AddressPrefix> addresses) {
        return message(
                id,
                ANSWER,
                name,
                addresses.stream().map(one -> record(toQuestion(), one, ttl)).toList());
    }

    /** A message as TCP carries it. */
    static byte[] framed(byte[] message) {
        return Packets.joined(
                ByteBuffer.allocate(2).putShort((short) message.length).array(), message);
    }
}
