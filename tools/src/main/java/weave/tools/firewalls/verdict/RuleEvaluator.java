package weave.tools.firewalls.verdict;

import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV4;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV6;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import weave.tools.host.firewall.IpFamily;
import weave.tools.host.firewall.rules.AddressSpan;
import weave.tools.host.firewall.rules.Field;
import weave.tools.host.firewall.rules.Match;
import weave.tools.host.firewall.rules.Match.Side;
import weave.tools.host.firewall.rules.Rule;
import weave.tools.host.firewall.rules.Target;

/**
 * Evaluates rules for a packet of which some fields are unknown.
 *
 * @param linkIndexes returns the index of an interface; empty if it is unknown
 */
record RuleEvaluator(Packet packet, Function<String, Optional<Integer>> linkIndexes) {
    private static final int ETH_P_IP = 0x0800;
    private static final int ETH_P_IPV6 = 0x86DD;

    /**
     * What a rule does with the packet.
     *
     * @param isCertain false if the rule has a condition that could not be evaluated
     */
    record Step(Target target, boolean isCertain) {}

    Step evaluate(Rule rule) {
        boolean isCertain = true;
        for (Match match : rule.matches()) {
            Optional<Boolean> holds = holds(match);
            if (holds.equals(Optional.of(false))) {
                return new Step(Target.Kind.OTHER, true);
            }
            isCertain &= holds.isPresent();
        }
        if (!(rule.target() instanceof Target.VerdictMap map)) {
            return new Step(rule.target(), isCertain);
        }
        Optional<Target> verdict = value(map.key()).flatMap(map.verdicts());
        return new Step(verdict.orElse(Target.Kind.DIVERT), isCertain && verdict.isPresent());
    }

    /** Empty if the result is unknown. */
    private Optional<Boolean> holds(Match match) {
        return switch (match) {
            case Match.Comparison one -> value(one.field()).flatMap(one.test());
            case Match.Address(Side side, boolean isNegated, List<AddressSpan> spans) ->
                    value(side == Side.SOURCE ? Field.SOURCE : Field.DESTINATION)
                            .map(AddressSpan::of)
                            .map(one -> spans.stream().anyMatch(one::overlaps) != isNegated);
            case Match.DeviceName one -> {
                String name = one.side() == Side.SOURCE ? packet.input() : packet.output();
                yield Optional.of(one.holdsFor(name, 0));
            }
            case Match.Kind.STATEMENT -> Optional.of(true);
            default -> Optional.empty();
        };
    }

    private Optional<byte[]> value(Field field) {
        boolean isIpv4 = packet.family() == IpFamily.IPV4;
        boolean isIcmp = packet.isNeighbourDiscovery();
        return switch (field) {
            case SOURCE -> Optional.ofNullable(packet.source()).map(InetAddress::getAddress);
            case DESTINATION ->
                    Optional.ofNullable(packet.destination()).map(InetAddress::getAddress);
            case INPUT_NAME -> Optional.of(packet.input().getBytes(StandardCharsets.UTF_8));
            case OUTPUT_NAME -> Optional.of(packet.output().getBytes(StandardCharsets.UTF_8));
            case INPUT_INDEX -> linkIndexes.apply(packet.input()).flatMap(RuleEvaluator::word);
            case OUTPUT_INDEX -> linkIndexes.apply(packet.output()).flatMap(RuleEvaluator::word);
            case FAMILY -> Optional.of(new byte[] {(byte) (isIpv4 ? NFPROTO_IPV4 : NFPROTO_IPV6)});
            case ETHER_TYPE -> networkShort(isIpv4 ? ETH_P_IP : ETH_P_IPV6);
            case PROTOCOL -> Optional.of(new byte[] {(byte) packet.protocol()});
            // The code is 0. So is the checksum here, which "th dport" takes for a port.
            case ICMP_HEADER ->
                    Optional.of(new byte[] {(byte) packet.port(), 0, 0, 0}).filter(_ -> isIcmp);
            case DESTINATION_PORT ->
                    networkShort(isIcmp ? 0 : packet.port()).filter(_ -> packet.port() != 0);
            case STATE -> word(isIcmp ? Field.STATE_UNTRACKED : Field.STATE_NEW);
            case STATUS -> word(0);
            case DESTINATION_TYPE ->
                    word(Field.RTN_LOCAL).filter(_ -> packet.output().isEmpty() && !isIcmp);
            case REVERSE_PATH -> word(packet.hasReversePath() ? 1 : 0);
            default -> Optional.empty();
        };
    }

    private static Optional<byte[]> word(int value) {
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());
        return Optional.of(bytes.putInt(value).array());
    }

    private static Optional<byte[]> networkShort(int value) {
        return Optional.of(ByteBuffer.allocate(Short.BYTES).putShort((short) value).array());
    }
}
