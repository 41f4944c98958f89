package weave.tools.host.firewall.analysis;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import weave.tools.host.firewall.rules.AddressSpan;

/**
 * A set of addresses of one family, as numbers. It may extend beyond the family's last address.
 *
 * @param bounds ascending; by turns the first number inside the set and the first one outside
 */
record AddressSet(List<BigInteger> bounds) {
    private static final BigInteger END = BigInteger.ONE.shiftLeft(128);

    static final AddressSet NONE = new AddressSet(List.of());
    static final AddressSet ALL = new AddressSet(List.of(BigInteger.ZERO, END));

    static AddressSet of(Collection<AddressSpan> spans) {
        return join(
                spans.stream()
                        .map(span -> List.of(span.first(), span.last().add(BigInteger.ONE)))
                        .toList());
    }

    static AddressSet union(Collection<AddressSet> sets) {
        List<List<BigInteger>> intervals = new ArrayList<>();
        for (AddressSet set : sets) {
            for (int i = 0; i < set.bounds.size(); i += 2) {
                intervals.add(set.bounds.subList(i, i + 2));
            }
        }
        return join(intervals);
    }

    private static AddressSet join(List<List<BigInteger>> intervals) {
        List<BigInteger> bounds = new ArrayList<>();
        intervals.stream()
                .filter(interval -> interval.getFirst().compareTo(interval.getLast()) < 0)
                .sorted(Comparator.comparing(interval -> interval.getFirst()))
                .forEachOrdered(interval -> {
                    if (bounds.isEmpty() || bounds.getLast().compareTo(interval.getFirst()) < 0) {
                        bounds.addAll(interval);
                    } else {
                        bounds.add(bounds.removeLast().max(interval.getLast()));
                    }
                });
        return new AddressSet(bounds);
    }

    AddressSet complement() {
        List<BigInteger> all = new ArrayList<>(List.of(BigInteger.ZERO));
        all.addAll(bounds);
        all.add(END);
        return union(List.of(new AddressSet(all)));
    }

    AddressSet intersect(AddressSet other) {
        if (isAll() || other.isAll()) {
            return isAll() ? other : this;
        }
        return union(List.of(complement(), other.complement())).complement();
    }

    boolean isAll() {
        return equals(ALL);
    }

    boolean isEmpty() {
        return bounds.isEmpty();
    }

    boolean contains(BigInteger address) {
        int found = Collections.binarySearch(bounds, address);
        int boundsUpToIt = found >= 0 ? found + 1 : -found - 1;
        return boundsUpToIt % 2 == 1;
    }

    BigInteger size() {
        BigInteger size = BigInteger.ZERO;
        for (int i = 0; i < bounds.size(); i += 2) {
            size = size.add(bounds.get(i + 1).subtract(bounds.get(i)));
        }
        return size;
    }
}
