package weave.tools.host.firewall.rules;

import static weave.linux.netlink.NetfilterConstants.NFT_GOTO;
import static weave.linux.netlink.NetfilterConstants.NFT_JUMP;
import static weave.linux.netlink.NetfilterConstants.NFT_RETURN;
import static weave.linux.netlink.NetfilterConstants.NF_ACCEPT;
import static weave.linux.netlink.NetfilterConstants.NF_DROP;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import weave.kernel.netfilter.NftData;
import weave.kernel.netfilter.NftElement;

/** Interprets the sets and verdict maps of one nftables table. */
public final class NftSets {
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;

    /** Where one interval ends and the next begins, the end comes first. */
    private static final Comparator<NftElement> KEY_ORDER =
            Comparator.comparing(NftElement::key, Arrays::compareUnsigned)
                    .thenComparing(one -> !one.isIntervalEnd());

    private final Function<String, List<NftElement>> source;
    private final Function<String, NftSetKind> kinds;
    private final int addressLength;
    private final Map<String, Optional<List<AddressSpan>>> addressSets = new HashMap<>();

    public NftSets(
            Function<String, List<NftElement>> source,
            Function<String, NftSetKind> kinds,
            boolean isIpv6) {
        this.source = source;
        this.kinds = kinds;
        addressLength = isIpv6 ? IPV6_BYTES : IPV4_BYTES;
    }

    /** In bytes. */
    int addressLength() {
        return addressLength;
    }

    boolean isIpv6() {
        return addressLength == IPV6_BYTES;
    }

    /** Empty if the keys are not addresses, or may change without a notification. */
    Optional<List<AddressSpan>> addresses(String set) {
        return addressSets.computeIfAbsent(set, this::spans);
    }

    /** The elements in the order of their keys; empty unless each is one lasting key. */
    Optional<List<NftElement>> keys(String set) {
        if (kinds.apply(set) != NftSetKind.KEYS) {
            return Optional.empty();
        }
        List<NftElement> elements = new ArrayList<>(source.apply(set));
        elements.sort(Comparator.comparing(NftElement::key, Arrays::compareUnsigned));
        boolean hasCatchAll = !elements.isEmpty() && elements.getFirst().key().length == 0;
        return hasCatchAll ? Optional.empty() : Optional.of(elements);
    }

    private Optional<List<AddressSpan>> spans(String set) {
        NftSetKind kind = kinds.apply(set);
        if (kind == NftSetKind.DYNAMIC) {
            return Optional.empty();
        }
        List<NftElement> elements = source.apply(set);
        if (elements.stream().anyMatch(one -> one.key().length != addressLength || one.isRange())) {
            return Optional.empty();
        }
        if (kind == NftSetKind.KEYS) {
            return Optional.of(elements.stream().map(one -> AddressSpan.of(one.key())).toList());
        }
        List<NftElement> sorted = elements.stream().sorted(KEY_ORDER).toList();
        AddressSpan all = AddressSpan.of(new byte[addressLength], 0);
        List<AddressSpan> spans = new ArrayList<>();
        for (int i = 0; i < sorted.size(); i++) {
            if (!sorted.get(i).isIntervalEnd()) {
                BigInteger last =
                        i + 1 < sorted.size()
                                ? number(sorted.get(i + 1)).subtract(BigInteger.ONE)
                                : all.last();
                spans.add(new AddressSpan(all.bits(), number(sorted.get(i)), last));
            }
        }
        return Optional.of(spans);
    }

    private static BigInteger number(NftElement element) {
        return new BigInteger(1, element.key());
    }

    /** The element for a key, or none. Empty if the set's keys have several fields. */
    Optional<List<NftElement>> find(String set, byte[] key) {
        List<NftElement> elements = source.apply(set);
        if (elements.stream().anyMatch(one -> one.key().length != key.length || one.isRange())) {
            return Optional.empty();
        }
        // An interval that reaches the last key has no end.
        boolean hasIntervals =
                kinds.apply(set) == NftSetKind.INTERVALS
                        || elements.stream().anyMatch(NftElement::isIntervalEnd);
        Predicate<NftElement> holdsKey =
                one -> hasIntervals ? !one.isIntervalEnd() : Arrays.equals(one.key(), key);
        Optional<NftElement> floor =
                elements.stream()
                        .filter(one -> Arrays.compareUnsigned(one.key(), key) <= 0)
                        .max(KEY_ORDER);
        return Optional.of(floor.filter(holdsKey).stream().toList());
    }

    /** What a verdict map does for a key; empty if {@link #find} is. */
    Optional<Target> verdictFor(String map, byte[] key) {
        return find(map, key)
                .map(found -> found.isEmpty() ? Target.Kind.OTHER : verdict(found.getFirst()));
    }

    /** Whether every key begins with the same address twice. */
    boolean hasOnlyHairpins(String set) {
        int length = addressLength;
        Predicate<NftElement> isHairpin =
                one ->
                        one.key().length >= 2 * length
                                && Arrays.equals(
                                        one.key(), 0, length, one.key(), length, 2 * length);
        return keys(set).filter(all -> all.stream().allMatch(isHairpin)).isPresent();
    }

    /** For a verdict map whose keys begin with an address. */
    Target serviceMap(String map) {
        Optional<List<NftElement>> elements = keys(map);
        if (elements.isEmpty()) {
            return Target.Kind.OTHER;
        }
        List<Target.Service> services = new ArrayList<>();
        for (NftElement element : elements.get()) {
            AddressSpan address = AddressSpan.of(Arrays.copyOf(element.key(), addressLength));
            services.add(new Target.Service(address, verdict(element)));
        }
        return new Target.ServiceMap(services);
    }

    /** What a verdict map may do, in the order of its keys. */
    List<Target> verdicts(String map) {
        return source.apply(map).stream()
                .sorted(Comparator.comparing(NftElement::key, Arrays::compareUnsigned))
                .map(NftSets::verdict)
                .toList();
    }

    static Target verdict(NftElement element) {
        return element.data().map(NftSets::verdict).orElse(Target.Kind.OTHER);
    }

    static Target verdict(NftData data) {
        if (!(data instanceof NftData.Verdict(int code, String chain))) {
            return Target.Kind.OTHER;
        }
        return switch (code) {
            case NF_ACCEPT -> Target.Kind.ACCEPT;
            case NF_DROP -> Target.Kind.DROP;
            case NFT_RETURN -> Target.Kind.RETURN;
            case NFT_JUMP -> new Target.Jump(chain, true);
            case NFT_GOTO -> new Target.Jump(chain, false);
            default -> Target.Kind.OTHER;
        };
    }
}
