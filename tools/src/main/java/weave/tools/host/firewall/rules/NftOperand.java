package weave.tools.host.firewall.rules;

import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV4;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV6;
import static weave.linux.netlink.NetfilterConstants.NFTA_CT_KEY;
import static weave.linux.netlink.NetfilterConstants.NFTA_CT_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_FIB_FLAGS;
import static weave.linux.netlink.NetfilterConstants.NFTA_FIB_F_DADDR;
import static weave.linux.netlink.NetfilterConstants.NFTA_FIB_F_SADDR;
import static weave.linux.netlink.NetfilterConstants.NFTA_FIB_RESULT;
import static weave.linux.netlink.NetfilterConstants.NFTA_META_KEY;
import static weave.linux.netlink.NetfilterConstants.NFTA_META_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_PAYLOAD_BASE;
import static weave.linux.netlink.NetfilterConstants.NFTA_PAYLOAD_LEN;
import static weave.linux.netlink.NetfilterConstants.NFTA_PAYLOAD_OFFSET;
import static weave.linux.netlink.NetfilterConstants.NFT_CT_MARK;
import static weave.linux.netlink.NetfilterConstants.NFT_CT_STATE;
import static weave.linux.netlink.NetfilterConstants.NFT_CT_STATUS;
import static weave.linux.netlink.NetfilterConstants.NFT_FIB_RESULT_ADDRTYPE;
import static weave.linux.netlink.NetfilterConstants.NFT_META_IIF;
import static weave.linux.netlink.NetfilterConstants.NFT_META_IIFNAME;
import static weave.linux.netlink.NetfilterConstants.NFT_META_L4PROTO;
import static weave.linux.netlink.NetfilterConstants.NFT_META_MARK;
import static weave.linux.netlink.NetfilterConstants.NFT_META_NFPROTO;
import static weave.linux.netlink.NetfilterConstants.NFT_META_OIF;
import static weave.linux.netlink.NetfilterConstants.NFT_META_OIFNAME;
import static weave.linux.netlink.NetfilterConstants.NFT_PAYLOAD_NETWORK_HEADER;
import static weave.linux.netlink.NetfilterConstants.NFT_PAYLOAD_TRANSPORT_HEADER;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import weave.kernel.netfilter.NftExpression;
import weave.tools.host.firewall.rules.Match.Side;

/**
 * The content of an nftables register, in terms of the packet.
 *
 * @param mask the bits of the field that the register holds; as long as the field
 * @param origin the field that was loaded, also if {@code field} is {@link Field#OTHER}
 * @param content computes the register from a value of the origin
 */
record NftOperand(Field field, byte[] mask, Field origin, Function<byte[], byte[]> content) {
    private static final int IPV4_SOURCE_OFFSET = 12;
    private static final int IPV6_SOURCE_OFFSET = 8;
    private static final int IPV6_NEXT_HEADER_OFFSET = 6;
    private static final int PORT_BYTES = 2;
    private static final int ICMP_HEADER_BYTES = 4;
    private static final int NAME_BYTES = 16;
    private static final int NFT_META_PROTOCOL = 1;

    /** NFTA_FIB_F_SADDR and NFTA_FIB_F_IIF: a strict reverse path lookup. */
    private static final int REVERSE_PATH = 1 | 8;

    // The state bit of an invalid packet, and IPS_DST_NAT.
    private static final int INVALID_STATE = 1;
    private static final int DNAT_STATUS = 0x20;

    static final NftOperand UNKNOWN = of(Field.OTHER, Integer.BYTES);

    static NftOperand of(Field field, int length) {
        byte[] mask = new byte[length];
        Arrays.fill(mask, (byte) -1);
        return new NftOperand(field, mask, field, value -> Arrays.copyOf(value, length));
    }

    /** The same content, whose tests have the form {@link Match.Kind#OTHER}. */
    NftOperand unclassified() {
        return UNKNOWN.from(origin, content);
    }

    private NftOperand from(Field loaded, Function<byte[], byte[]> computed) {
        return new NftOperand(field, mask, loaded, computed);
    }

    /** For a prefix of whole bytes, nft loads only that part of the address. */
    static NftOperand ofPayload(NftExpression load, NftSets sets) {
        int base = load.number(NFTA_PAYLOAD_BASE);
        int offset = load.number(NFTA_PAYLOAD_OFFSET);
        int length = load.number(NFTA_PAYLOAD_LEN);
        if (base == NFT_PAYLOAD_TRANSPORT_HEADER && offset == PORT_BYTES && length == PORT_BYTES) {
            return of(Field.DESTINATION_PORT, length);
        }
        if (base == NFT_PAYLOAD_TRANSPORT_HEADER && offset + length <= ICMP_HEADER_BYTES) {
            return UNKNOWN.from(
                    Field.ICMP_HEADER, all -> Arrays.copyOfRange(all, offset, offset + length));
        }
        int source = sets.isIpv6() ? IPV6_SOURCE_OFFSET : IPV4_SOURCE_OFFSET;
        int size = sets.addressLength();
        if (base != NFT_PAYLOAD_NETWORK_HEADER || length <= 0) {
            return UNKNOWN;
        }
        if (sets.isIpv6() && offset == IPV6_NEXT_HEADER_OFFSET && length == 1) {
            return of(Field.PROTOCOL, length).unclassified();
        }
        if (offset == source && length == 2 * size) {
            return of(Field.BOTH_ADDRESSES, length);
        }
        if (length <= size && (offset == source || offset == source + size)) {
            return of(offset == source ? Field.SOURCE : Field.DESTINATION, length);
        }
        return UNKNOWN;
    }

    static NftOperand ofMeta(NftExpression load) {
        return switch (load.number(NFTA_META_KEY)) {
            case NFT_META_PROTOCOL -> of(Field.ETHER_TYPE, Short.BYTES).unclassified();
            case NFT_META_L4PROTO -> of(Field.PROTOCOL, 1);
            case NFT_META_MARK -> of(Field.MARK, Integer.BYTES);
            case NFT_META_NFPROTO -> of(Field.FAMILY, 1);
            case NFT_META_IIF -> of(Field.INPUT_INDEX, Integer.BYTES);
            case NFT_META_OIF -> of(Field.OUTPUT_INDEX, Integer.BYTES);
            case NFT_META_IIFNAME -> of(Field.INPUT_NAME, NAME_BYTES);
            case NFT_META_OIFNAME -> of(Field.OUTPUT_NAME, NAME_BYTES);
            default -> UNKNOWN;
        };
    }

    static NftOperand ofConntrack(NftExpression load) {
        Field field =
                switch (load.number(NFTA_CT_KEY)) {
                    case NFT_CT_STATE -> Field.STATE;
                    case NFT_CT_STATUS -> Field.STATUS;
                    case NFT_CT_MARK -> Field.CONNECTION_MARK;
                    default -> Field.CONNECTION_TUPLE;
                };
        return of(field, Integer.BYTES);
    }

    /** Whether a {@code meta} or {@code ct} instruction writes its key instead of loading it. */
    static boolean isStore(NftExpression step) {
        int source = step.name().equals("ct") ? NFTA_CT_SREG : NFTA_META_SREG;
        return step.number(source) != NftExpression.ABSENT;
    }

    static NftOperand ofRoute(NftExpression load) {
        if ((load.number(NFTA_FIB_FLAGS) & REVERSE_PATH) == REVERSE_PATH) {
            return of(Field.REVERSE_PATH, Integer.BYTES).unclassified();
        }
        if (load.number(NFTA_FIB_RESULT) != NFT_FIB_RESULT_ADDRTYPE) {
            return UNKNOWN;
        }
        return switch (load.number(NFTA_FIB_FLAGS)) {
            case NFTA_FIB_F_SADDR -> of(Field.SOURCE_TYPE, Integer.BYTES);
            // Only the form of its tests is known, not its content.
            case NFTA_FIB_F_DADDR ->
                    of(Field.DESTINATION_TYPE, Integer.BYTES).from(Field.OTHER, UNKNOWN.content);
            default -> UNKNOWN;
        };
    }

    /** The result of a {@code bitwise} expression; classified only if that is a plain mask. */
    NftOperand masked(byte[] and, byte[] xor) {
        Field loaded = and.length > 0 && xor.length == and.length ? origin : Field.OTHER;
        Function<byte[], byte[]> result = content.andThen(value -> bitwise(value, and, xor));
        if (!isWhole() || and.length != mask.length || !isZero(xor)) {
            return of(showsTranslation() ? Field.CONNECTION_TUPLE : Field.OTHER, Integer.BYTES)
                    .from(loaded, result);
        }
        return new NftOperand(field, and, loaded, result);
    }

    private static byte[] bitwise(byte[] value, byte[] and, byte[] xor) {
        byte[] result = Arrays.copyOf(value, and.length);
        for (int i = 0; i < result.length; i++) {
            result[i] = (byte) ((result[i] & and[i]) ^ xor[i]);
        }
        return result;
    }

    /** A test of the register. */
    Match test(Match form, Function<byte[], Optional<Boolean>> holds) {
        return new Match.Comparison(origin, content.andThen(holds), form);
    }

    boolean showsTranslation() {
        return field == Field.CONNECTION_TUPLE || field == Field.STATUS;
    }

    boolean isWhole() {
        return BitSet.valueOf(mask).cardinality() == mask.length * Byte.SIZE;
    }

    /** The conditions that a comparison with a constant amounts to. */
    List<Match> compare(boolean isEqual, byte[] value, int addressLength) {
        if (field == Field.FAMILY && isWhole() && value.length == 1) {
            int family = addressLength == Integer.BYTES ? NFPROTO_IPV4 : NFPROTO_IPV6;
            return (value[0] == family) == isEqual ? List.of() : List.of(Match.Kind.OTHER_FAMILY);
        }
        if (field == Field.BOTH_ADDRESSES && isEqual && isWhole() && value.length == mask.length) {
            NftOperand half = of(field, addressLength);
            byte[] source = Arrays.copyOf(value, addressLength);
            byte[] destination = Arrays.copyOfRange(value, addressLength, value.length);
            return List.of(
                    half.address(Side.SOURCE, true, source, addressLength),
                    half.address(Side.DESTINATION, true, destination, addressLength));
        }
        return List.of(
                switch (field) {
                    case SOURCE -> address(Side.SOURCE, isEqual, value, addressLength);
                    case DESTINATION -> address(Side.DESTINATION, isEqual, value, addressLength);
                    case INPUT_NAME -> device(Side.SOURCE, isEqual, value);
                    case OUTPUT_NAME -> device(Side.DESTINATION, isEqual, value);
                    case INPUT_INDEX -> index(Side.SOURCE, isEqual, value);
                    case OUTPUT_INDEX -> index(Side.DESTINATION, isEqual, value);
                    case MARK -> mark(isEqual, value);
                    case PROTOCOL -> Match.Kind.PROTOCOL.orOther(isEqual);
                    case DESTINATION_PORT -> Match.Kind.DESTINATION_PORT.orOther(isEqual);
                    case SOURCE_TYPE -> Match.Kind.LOCAL_SOURCE.orOther(isLocal(isEqual, value));
                    case DESTINATION_TYPE ->
                            Match.Kind.LOCAL_DESTINATION.orOther(isLocal(isEqual, value));
                    case STATE -> Match.Kind.INVALID.orOther(isInvalid(isEqual, value));
                    case STATUS ->
                            tests(DNAT_STATUS, isEqual, value)
                                    ? Match.Kind.TRANSLATED
                                    : Match.Kind.CONNECTION_TUPLE;
                    case CONNECTION_TUPLE -> Match.Kind.CONNECTION_TUPLE;
                    default -> Match.Kind.OTHER;
                });
    }

    private Match address(Side side, boolean isEqual, byte[] value, int addressLength) {
        byte[] fullMask = Arrays.copyOf(mask, addressLength);
        int length = BitSet.valueOf(mask).cardinality();
        AddressSpan prefixMask = AddressSpan.of(of(field, addressLength).mask, length);
        if (value.length != mask.length
                || !prefixMask.first().equals(AddressSpan.of(fullMask).first())) {
            return Match.Kind.OTHER;
        }
        byte[] address = Arrays.copyOf(value, addressLength);
        AddressSpan span = AddressSpan.of(address, length);
        // A value with bits outside the mask equals no address.
        return span.first().equals(AddressSpan.of(address).first())
                ? new Match.Address(side, !isEqual, List.of(span))
                : Match.Kind.OTHER;
    }

    private Match index(Side side, boolean isEqual, byte[] value) {
        OptionalInt index = number(value);
        return isWhole() && index.isPresent()
                ? new Match.DeviceIndex(side, !isEqual, index.getAsInt())
                : Match.Kind.OTHER;
    }

    private Match mark(boolean isEqual, byte[] value) {
        OptionalInt bits = number(value);
        return bits.isPresent()
                ? new Match.Mark(!isEqual, bits.getAsInt(), number(mask).orElseThrow())
                : Match.Kind.OTHER;
    }

    /** A name without its terminating zero is a prefix. */
    private Match device(Side side, boolean isEqual, byte[] value) {
        if (!isWhole() || value.length == 0) {
            return Match.Kind.OTHER;
        }
        String name = new String(value, StandardCharsets.UTF_8);
        int end = name.indexOf('\0');
        return new Match.DeviceName(
                side, !isEqual, end < 0 ? name : name.substring(0, end), end < 0);
    }

    private boolean isLocal(boolean isEqual, byte[] value) {
        return isEqual && isWhole() && is(value, Field.RTN_LOCAL);
    }

    private boolean isInvalid(boolean isEqual, byte[] value) {
        return tests(INVALID_STATE, isEqual, value) || (isEqual && is(value, INVALID_STATE));
    }

    /** Whether the comparison holds exactly if one flag is set. */
    private boolean tests(int flag, boolean isEqual, byte[] value) {
        return is(mask, flag) && !isEqual && isZero(value);
    }

    static boolean is(byte[] value, int number) {
        return number(value).equals(OptionalInt.of(number));
    }

    /** Empty unless the value has 32 bits. */
    static OptionalInt number(byte[] value) {
        return value.length == Integer.BYTES
                ? OptionalInt.of(ByteBuffer.wrap(value).order(ByteOrder.nativeOrder()).getInt())
                : OptionalInt.empty();
    }

    private static boolean isZero(byte[] value) {
        return BitSet.valueOf(value).isEmpty();
    }
}
