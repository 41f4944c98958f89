package weave.tools.firewalls.verdict;

import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV4;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV6;
import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_MASK;
import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_XOR;
import static weave.linux.netlink.NetfilterConstants.NFTA_CMP_DATA;
import static weave.linux.netlink.NetfilterConstants.NFTA_CMP_OP;
import static weave.linux.netlink.NetfilterConstants.NFTA_CMP_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_CT_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_CT_KEY;
import static weave.linux.netlink.NetfilterConstants.NFTA_FIB_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_FIB_FLAGS;
import static weave.linux.netlink.NetfilterConstants.NFTA_IMMEDIATE_DATA;
import static weave.linux.netlink.NetfilterConstants.NFTA_LOOKUP_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_LOOKUP_FLAGS;
import static weave.linux.netlink.NetfilterConstants.NFTA_LOOKUP_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_META_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_META_KEY;
import static weave.linux.netlink.NetfilterConstants.NFTA_PAYLOAD_BASE;
import static weave.linux.netlink.NetfilterConstants.NFTA_PAYLOAD_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_PAYLOAD_LEN;
import static weave.linux.netlink.NetfilterConstants.NFTA_PAYLOAD_OFFSET;
import static weave.linux.netlink.NetfilterConstants.NFT_CMP_EQ;
import static weave.linux.netlink.NetfilterConstants.NFT_CMP_NEQ;
import static weave.linux.netlink.NetfilterConstants.NFT_CT_STATE;
import static weave.linux.netlink.NetfilterConstants.NFT_CT_STATUS;
import static weave.linux.netlink.NetfilterConstants.NFT_GOTO;
import static weave.linux.netlink.NetfilterConstants.NFT_JUMP;
import static weave.linux.netlink.NetfilterConstants.NFT_LOOKUP_F_INV;
import static weave.linux.netlink.NetfilterConstants.NFT_META_IIF;
import static weave.linux.netlink.NetfilterConstants.NFT_META_IIFNAME;
import static weave.linux.netlink.NetfilterConstants.NFT_META_L4PROTO;
import static weave.linux.netlink.NetfilterConstants.NFT_META_NFPROTO;
import static weave.linux.netlink.NetfilterConstants.NFT_META_OIF;
import static weave.linux.netlink.NetfilterConstants.NFT_META_OIFNAME;
import static weave.linux.netlink.NetfilterConstants.NFT_PAYLOAD_NETWORK_HEADER;
import static weave.linux.netlink.NetfilterConstants.NFT_PAYLOAD_TRANSPORT_HEADER;
import static weave.linux.netlink.NetfilterConstants.NFT_REG_VERDICT;
import static weave.linux.netlink.NetfilterConstants.NFT_RETURN;
import static weave.linux.netlink.NetfilterConstants.NF_ACCEPT;
import static weave.linux.netlink.NetfilterConstants.NF_DROP;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import weave.kernel.netfilter.NftData;
import weave.kernel.netfilter.NftElement;
import weave.kernel.netfilter.NftExpression;
import weave.kernel.netfilter.NftRule;
import weave.tools.firewalls.verdict.Step.Action;
import weave.tools.host.firewall.IpFamily;

/** Runs the instructions of one nftables rule on a packet of which some fields are unknown. */
final class NftEvaluation {
    private static final int REGISTER_LENGTH = 16;
    private static final int STATE_NEW = 8;
    private static final int STATE_UNTRACKED = 64;
    private static final int NFT_META_PROTOCOL = 1;
    private static final int ETH_P_IP = 0x0800;
    private static final int ETH_P_IPV6 = 0x86DD;
    private static final int PORT_OFFSET = 2;
    private static final int IPV6_NEXT_HEADER_OFFSET = 6;
    private static final int IPV4_SOURCE_OFFSET = 12;
    private static final int IPV6_SOURCE_OFFSET = 8;

    /** NFTA_FIB_F_SADDR and NFTA_FIB_F_IIF: a strict reverse path lookup. */
    private static final int REVERSE_PATH = 1 | 8;

    /** The comparisons that follow NFT_CMP_NEQ. */
    private static final int LESS = 2;

    private static final int LESS_OR_EQUAL = 3;
    private static final int GREATER = 4;

    private static final int RANGE_SREG = 1;
    private static final int RANGE_OP = 2;

    private static final Step MAY_ACCEPT = new Step(Action.ACCEPT, "", false);

    /** They may take the packet out of the chain, to a fate that is not known here. */
    private static final Set<String> DIVERTING = Set.of("queue", "synproxy", "target");

    private final Packet packet;
    private final Function<String, List<NftElement>> sets;
    private final Function<String, Optional<Integer>> linkIndexes;

    /** Registers whose content is unknown are absent. */
    private final Map<Integer, byte[]> registers = new HashMap<>();

    private boolean isCertain = true;

    NftEvaluation(
            Packet packet,
            Function<String, List<NftElement>> sets,
            Function<String, Optional<Integer>> linkIndexes) {
        this.linkIndexes = linkIndexes;
        this.packet = packet;
        this.sets = sets;
    }

    /** Empty if the rule does not match, or has no verdict. */
    Optional<Step> run(NftRule rule) {
        for (NftExpression step : rule.expressions()) {
            if (step.name().equals("reject")) {
                return Optional.of(new Step(Action.DROP, "", isCertain));
            }
            if (step.data().get(NFTA_IMMEDIATE_DATA) instanceof NftData.Verdict verdict) {
                return step(verdict);
            }
            if (step.name().equals("lookup") && step.number(NFTA_LOOKUP_DREG) == NFT_REG_VERDICT) {
                return mapped(step);
            }
            if (DIVERTING.contains(step.name())) {
                return Optional.of(MAY_ACCEPT);
            }
            Optional<Boolean> continues = execute(step);
            if (continues.equals(Optional.of(false))) {
                return Optional.empty();
            }
            isCertain &= continues.isPresent();
        }
        return Optional.empty();
    }

    /** The step of a verdict map. */
    private Optional<Step> mapped(NftExpression step) {
        Optional<byte[]> key = key(step);
        if (key.isEmpty()) {
            return Optional.of(MAY_ACCEPT);
        }
        return element(step, key.get())
                .flatMap(NftElement::data)
                .flatMap(data ->
                        data instanceof NftData.Verdict verdict ? step(verdict) : Optional.empty());
    }

    private Optional<Step> step(NftData.Verdict verdict) {
        Action action =
                switch (verdict.code()) {
                    case NF_ACCEPT -> Action.ACCEPT;
                    case NF_DROP -> Action.DROP;
                    case NFT_RETURN -> Action.RETURN;
                    case NFT_JUMP -> Action.JUMP;
                    case NFT_GOTO -> Action.GOTO;
                    default -> null;
                };
        return Optional.ofNullable(action).map(one -> new Step(one, verdict.chain(), isCertain));
    }

    /** Returns whether the rule continues; empty if that is unknown. */
    private Optional<Boolean> execute(NftExpression step) {
        return switch (step.name()) {
            case "meta" -> load(step.number(NFTA_META_DREG), meta(step.number(NFTA_META_KEY)));
            case "ct" -> load(step.number(NFTA_CT_DREG), conntrack(step.number(NFTA_CT_KEY)));
            case "payload" -> load(step.number(NFTA_PAYLOAD_DREG), payload(step));
            case "fib" -> load(step.number(NFTA_FIB_DREG), route(step));
            case "bitwise" -> load(step.number(NFTA_BITWISE_DREG), masked(step));
            case "cmp" -> register(step.number(NFTA_CMP_SREG)).map(value -> compare(step, value));
            case "range" -> register(step.number(RANGE_SREG)).map(value -> isInRange(step, value));
            case "lookup" -> lookup(step);
            case "counter", "log" -> Optional.of(true);
            default -> {
                registers.clear();
                yield Optional.empty();
            }
        };
    }

    private Optional<byte[]> register(int number) {
        return Optional.ofNullable(registers.get(number));
    }

    private Optional<Boolean> load(int register, Optional<byte[]> value) {
        registers.remove(register);
        value.ifPresent(bytes -> registers.put(register, bytes));
        return Optional.of(true);
    }

    private Optional<byte[]> meta(int key) {
        int family = packet.family() == IpFamily.IPV4 ? NFPROTO_IPV4 : NFPROTO_IPV6;
        return switch (key) {
            case NFT_META_IIFNAME -> Optional.of(name(packet.input()));
            case NFT_META_OIFNAME -> Optional.of(name(packet.output()));
            case NFT_META_IIF -> linkIndexes.apply(packet.input()).map(NftEvaluation::word);
            case NFT_META_OIF -> linkIndexes.apply(packet.output()).map(NftEvaluation::word);
            case NFT_META_PROTOCOL ->
                    Optional.of(networkShort(family == NFPROTO_IPV4 ? ETH_P_IP : ETH_P_IPV6));
            case NFT_META_NFPROTO -> Optional.of(new byte[] {(byte) family});
            case NFT_META_L4PROTO -> Optional.of(new byte[] {(byte) packet.protocol()});
            default -> Optional.empty();
        };
    }

    private static byte[] name(String link) {
        return Arrays.copyOf(link.getBytes(StandardCharsets.UTF_8), REGISTER_LENGTH);
    }

    private Optional<byte[]> conntrack(int key) {
        return switch (key) {
            case NFT_CT_STATE ->
                    Optional.of(word(packet.isNeighbourDiscovery() ? STATE_UNTRACKED : STATE_NEW));
            case NFT_CT_STATUS -> Optional.of(word(0));
            default -> Optional.empty();
        };
    }

    private static byte[] word(int value) {
        return ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(value)
                .array();
    }

    private static byte[] networkShort(int value) {
        return ByteBuffer.allocate(Short.BYTES).putShort((short) value).array();
    }

    /** Only whether it is zero is right. */
    private Optional<byte[]> route(NftExpression step) {
        return Optional.of(word(packet.hasReversePath() ? 1 : 0))
                .filter(_ -> (step.number(NFTA_FIB_FLAGS) & REVERSE_PATH) == REVERSE_PATH);
    }

    private Optional<byte[]> payload(NftExpression step) {
        int base = step.number(NFTA_PAYLOAD_BASE);
        int offset = step.number(NFTA_PAYLOAD_OFFSET);
        int length = step.number(NFTA_PAYLOAD_LEN);
        if (base == NFT_PAYLOAD_TRANSPORT_HEADER) {
            return transport(offset, length);
        }
        boolean isIpv4 = packet.family() == IpFamily.IPV4;
        if (base == NFT_PAYLOAD_NETWORK_HEADER && !isIpv4 && offset == IPV6_NEXT_HEADER_OFFSET) {
            return Optional.of(new byte[] {(byte) packet.protocol()}).filter(_ -> length == 1);
        }
        int source = isIpv4 ? IPV4_SOURCE_OFFSET : IPV6_SOURCE_OFFSET;
        int size = isIpv4 ? Integer.BYTES : REGISTER_LENGTH;
        boolean isAddress = offset == source || offset == source + size;
        return Optional.ofNullable(offset == source ? packet.source() : packet.destination())
                .filter(_ -> base == NFT_PAYLOAD_NETWORK_HEADER && isAddress && length <= size)
                .map(InetAddress::getAddress)
                .map(address -> Arrays.copyOf(address, length));
    }

    private Optional<byte[]> transport(int offset, int length) {
        if (packet.isNeighbourDiscovery()) {
            // The code is 0. So is the checksum here, which "th dport" would take for a port.
            byte[] header = {(byte) packet.port(), 0, 0, 0};
            return offset + length <= header.length
                    ? Optional.of(Arrays.copyOfRange(header, offset, offset + length))
                    : Optional.empty();
        }
        return Optional.of(networkShort(packet.port()))
                .filter(_ -> offset == PORT_OFFSET && length == Short.BYTES && packet.port() != 0);
    }

    private Optional<byte[]> masked(NftExpression step) {
        byte[] mask = step.bytes(NFTA_BITWISE_MASK);
        byte[] xor = step.bytes(NFTA_BITWISE_XOR);
        return register(step.number(NFTA_BITWISE_SREG))
                .filter(_ -> mask.length > 0 && xor.length == mask.length)
                .map(value -> {
                    byte[] result = Arrays.copyOf(value, mask.length);
                    for (int i = 0; i < result.length; i++) {
                        result[i] = (byte) ((result[i] & mask[i]) ^ xor[i]);
                    }
                    return result;
                });
    }

    private static boolean compare(NftExpression step, byte[] value) {
        byte[] operand = step.bytes(NFTA_CMP_DATA);
        int order = Arrays.compareUnsigned(Arrays.copyOf(value, operand.length), operand);
        return switch (step.number(NFTA_CMP_OP)) {
            case NFT_CMP_EQ -> order == 0;
            case NFT_CMP_NEQ -> order != 0;
            case LESS -> order < 0;
            case LESS_OR_EQUAL -> order <= 0;
            case GREATER -> order > 0;
            default -> order >= 0;
        };
    }

    private static boolean isInRange(NftExpression step, byte[] value) {
        boolean isInside =
                Arrays.compareUnsigned(value, step.bytes(NftExpression.RANGE_FROM)) >= 0
                        && Arrays.compareUnsigned(value, step.bytes(NftExpression.RANGE_TO)) <= 0;
        return isInside == (step.number(RANGE_OP) == NFT_CMP_EQ);
    }

    private Optional<Boolean> lookup(NftExpression step) {
        int flags = step.numbers().getOrDefault(NFTA_LOOKUP_FLAGS, 0);
        boolean isInverted = (flags & NFT_LOOKUP_F_INV) != 0;
        Optional<Boolean> holds =
                key(step).map(key -> element(step, key).isPresent() != isInverted);
        // A map overwrites a register.
        registers.remove(step.number(NFTA_LOOKUP_DREG));
        return holds;
    }

    /** Empty if it is unknown, or has several fields. */
    private Optional<byte[]> key(NftExpression step) {
        return register(step.number(NFTA_LOOKUP_SREG))
                .filter(key ->
                        sets.apply(step.set()).stream()
                                .noneMatch(one -> one.isRange() || one.key().length != key.length));
    }

    private Optional<NftElement> element(NftExpression step, byte[] key) {
        List<NftElement> elements = sets.apply(step.set());
        boolean hasIntervals = elements.stream().anyMatch(NftElement::isIntervalEnd);
        return elements.stream()
                .filter(one -> Arrays.compareUnsigned(one.key(), key) <= 0)
                .max(
                        Comparator.comparing(NftElement::key, Arrays::compareUnsigned)
                                .thenComparing(one -> !one.isIntervalEnd()))
                .filter(one -> hasIntervals ? !one.isIntervalEnd() : Arrays.equals(one.key(), key));
    }
}
