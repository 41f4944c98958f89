package weave.gossip.wire;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import weave.core.peer.PeerName;

/** Encodes and decodes {@link IdentityMessage}s; docs/protocol/mesh.md has the layout. */
final class IdentityCodec {
    private static final byte ADMIT = 1;
    private static final byte VERIFYING = 2;
    private static final byte CHALLENGE = 3;
    private static final byte ALIVE = 4;
    private static final byte ABSENT = 5;
    private static final byte DELIVERED = 6;

    /** More than any message needs apart from its path. */
    private static final int FIXED_MAX = 128;

    private static final Pattern ADDRESS = Pattern.compile("[0-9a-f.:]{0,45}");
    private static final List<Incarnation.Standing> STANDINGS =
            List.of(
                    Incarnation.Standing.YIELDED,
                    Incarnation.Standing.ALONE,
                    Incarnation.Standing.JOINED);

    private IdentityCodec() {}

    static byte[] encode(IdentityMessage message) {
        int hops = message instanceof IdentityMessage.Challenge c ? c.path().size() : 0;
        ByteBuffer out = ByteBuffer.allocate(FIXED_MAX + hops * PeerName.LENGTH);
        switch (message) {
            case IdentityMessage.Admit _ -> out.put(ADMIT);
            case IdentityMessage.Verifying _ -> out.put(VERIFYING);
            case IdentityMessage.Challenge challenge -> {
                put(out.put(CHALLENGE).putLong(challenge.id()), challenge.name());
                put(out, challenge.candidate());
                put(out, challenge.address());
                out.put((byte) hops);
                challenge.path().forEach(hop -> put(out, hop));
            }
            case IdentityMessage.Alive alive -> {
                put(out.put(ALIVE).putLong(alive.id()), alive.name());
                put(out, alive.candidate());
                put(out, alive.incumbent());
                put(out, alive.address());
            }
            case IdentityMessage.Absent absent -> {
                put(out.put(ABSENT), absent.name());
                out.putLong(absent.candidateUid());
            }
            case IdentityMessage.Delivered delivered -> {
                put(out.put(DELIVERED), delivered.name());
                out.putLong(delivered.candidateUid());
            }
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    static IdentityMessage decode(byte[] bytes) throws WireException {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            byte kind = in.get();
            return switch (kind) {
                case ADMIT -> new IdentityMessage.Admit();
                case VERIFYING -> new IdentityMessage.Verifying();
                case CHALLENGE ->
                        new IdentityMessage.Challenge(
                                in.getLong(), name(in), incarnation(in), address(in), path(in));
                case ALIVE ->
                        new IdentityMessage.Alive(
                                in.getLong(),
                                name(in),
                                incarnation(in),
                                incarnation(in),
                                address(in));
                case ABSENT -> new IdentityMessage.Absent(name(in), in.getLong());
                case DELIVERED -> new IdentityMessage.Delivered(name(in), in.getLong());
                default -> throw new WireException("identity message of unknown kind " + kind);
            };
        } catch (BufferUnderflowException e) {
            throw new WireException("truncated identity message", e);
        }
    }

    private static void put(ByteBuffer out, PeerName name) {
        out.putShort((short) (name.value() >>> Integer.SIZE)).putInt((int) name.value());
    }

    private static void put(ByteBuffer out, Incarnation incarnation) {
        out.putLong(incarnation.uid())
                .put((byte) STANDINGS.indexOf(incarnation.standing()))
                .putLong(incarnation.ageMillis());
    }

    /** An address that the receiver would reject is sent as unknown. */
    private static void put(ByteBuffer out, String address) {
        String sent = ADDRESS.matcher(address).matches() ? address : "";
        out.put((byte) sent.length()).put(sent.getBytes(StandardCharsets.US_ASCII));
    }

    private static PeerName name(ByteBuffer in) {
        long high = Short.toUnsignedLong(in.getShort());
        return new PeerName(high << Integer.SIZE | Integer.toUnsignedLong(in.getInt()));
    }

    private static Incarnation incarnation(ByteBuffer in) throws WireException {
        long uid = in.getLong();
        int standing = Byte.toUnsignedInt(in.get());
        long age = in.getLong();
        if (standing >= STANDINGS.size() || age < 0 || age > Incarnation.AGE_MAX) {
            throw new WireException("identity message with an invalid standing or age");
        }
        return new Incarnation(uid, STANDINGS.get(standing), age);
    }

    private static String address(ByteBuffer in) throws WireException {
        byte[] text = new byte[Byte.toUnsignedInt(in.get())];
        in.get(text);
        String address = new String(text, StandardCharsets.US_ASCII);
        if (!ADDRESS.matcher(address).matches()) {
            throw new WireException("identity message with an invalid address");
        }
        return address;
    }

    private static List<PeerName> path(ByteBuffer in) {
        List<PeerName> path = new ArrayList<>();
        for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            path.add(name(in));
        }
        return path;
    }
}
