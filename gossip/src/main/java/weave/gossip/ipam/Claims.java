package weave.gossip.ipam;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Knows who on this host has which addresses. An ident is a container's id, or a text that begins
 * with {@code weave:}; an address without a container is filed under its own text.
 */
public final class Claims {
    /** The ident of whoever is no container. */
    public static final String NO_CONTAINER = "_";

    /**
     * The ident of addresses that no container may get. Unlike any other claim, several peers may
     * have this one for the same address.
     */
    public static final String EXCLUDED = "weave:excluded";

    private final Map<String, Holding> holdings = new LinkedHashMap<>();
    private long version;

    /**
     * The addresses of one ident.
     *
     * @param isContainer whether the ident is that of a container, which may end
     * @param cidrs in the order in which it got them; never empty
     */
    public record Holding(boolean isContainer, List<Cidr> cidrs) {
        public Holding {
            cidrs = List.copyOf(cidrs);
        }
    }

    /** The ident under which an address is filed. */
    static String fileUnder(String ident, Cidr cidr) {
        return ident.equals(NO_CONTAINER) ? cidr.addressText() : ident;
    }

    /** A number that grows with every change. */
    long version() {
        return version;
    }

    void add(String ident, Cidr cidr, boolean isContainer) {
        version++;
        String under = fileUnder(ident, cidr);
        List<Cidr> cidrs = new ArrayList<>(of(under));
        cidrs.add(cidr);
        boolean wasContainer = holdings.containsKey(under) && holdings.get(under).isContainer();
        boolean mayEnd = (isContainer || wasContainer) && !under.equals(EXCLUDED);
        holdings.put(under, new Holding(mayEnd, cidrs));
    }

    /** Takes one address away; empty if the ident does not have it. */
    Optional<Cidr> remove(String ident, long address) {
        List<Cidr> cidrs = new ArrayList<>(of(ident));
        Optional<Cidr> removed =
                cidrs.stream().filter(cidr -> cidr.number() == address).findFirst();
        if (removed.isPresent()) {
            version++;
            cidrs.remove(removed.get());
            if (cidrs.isEmpty()) {
                holdings.remove(ident);
            } else {
                holdings.put(ident, new Holding(holdings.get(ident).isContainer(), cidrs));
            }
        }
        return removed;
    }

    /** Files an address under another ident; returns whether the first one had it. */
    boolean handOver(String from, String to, long address) {
        boolean isContainer = holdings.containsKey(from) && holdings.get(from).isContainer();
        Optional<Cidr> removed = remove(from, address);
        removed.ifPresent(cidr -> add(to, cidr, isContainer));
        return removed.isPresent();
    }

    /** Takes all addresses of an ident away. */
    List<Cidr> removeAll(String ident) {
        version++;
        Holding removed = holdings.remove(ident);
        return removed == null ? List.of() : removed.cidrs();
    }

    /** The addresses of an ident; empty if it has none. */
    List<Cidr> of(String ident) {
        Holding holding = holdings.get(ident);
        return holding == null ? List.of() : holding.cidrs();
    }

    /** The addresses of an ident that are in a range. */
    List<Cidr> of(String ident, AddressRange range) {
        return of(ident).stream().filter(cidr -> range.contains(cidr.number())).toList();
    }

    /** The ident that has an address; {@link #EXCLUDED} does not count. */
    Optional<String> ownerOf(long address) {
        return holdings.entrySet().stream()
                .filter(e -> !e.getKey().equals(EXCLUDED))
                .filter(e -> e.getValue().cidrs().stream().anyMatch(c -> c.number() == address))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** All holdings by ident; a live view. */
    Map<String, Holding> all() {
        return Collections.unmodifiableMap(holdings);
    }

    void replaceAll(Map<String, Holding> others) {
        version++;
        holdings.clear();
        holdings.putAll(others);
    }
}
