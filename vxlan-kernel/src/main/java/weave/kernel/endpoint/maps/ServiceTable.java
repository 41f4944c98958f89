package weave.kernel.endpoint.maps;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Protocol;
import weave.linux.LinuxException;
import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;

/**
 * Keeps the maps of {@code ServiceTranslator} equal to the latest list of frontends. A frontend
 * refers to its backends by a list id. A change writes a new list and then switches the frontend,
 * so no packet sees half of it.
 */
public final class ServiceTable {
    /** A frontend; the value is its {@link Choices}. */
    public static final class FrontendKey {
        public static final Struct LAYOUT = new Struct();
        public static final Field ADDRESS = LAYOUT.bytes(Addresses.LENGTH);
        public static final Field PORT = LAYOUT.u16();
        public static final Field PROTOCOL = LAYOUT.u16();

        private FrontendKey() {}
    }

    /** The backends of a frontend. */
    public static final class Choices {
        static final Struct LAYOUT = new Struct();
        public static final Field LIST = LAYOUT.u32();

        /** 0 if kube-proxy translates new connections. */
        public static final Field COUNT = LAYOUT.u32();

        private Choices() {}
    }

    /** A position in a list; the value is a {@link Translation}. */
    public static final class BackendKey {
        public static final Struct LAYOUT = new Struct();
        public static final Field LIST = LAYOUT.u32();
        public static final Field INDEX = LAYOUT.u32();

        private BackendKey() {}
    }

    /**
     * Present for each backend and draining endpoint of a list, and with port 0 for each backend's
     * address. The value is unused.
     */
    public static final class MemberKey {
        public static final Struct LAYOUT = new Struct();
        public static final Field ADDRESS = LAYOUT.bytes(Addresses.LENGTH);
        public static final Field LIST = LAYOUT.u32();
        public static final Field PORT = LAYOUT.u32();

        private MemberKey() {}
    }

    private record Name(AddressPrefix address, Protocol protocol, int port) {}

    private record Written(Frontend frontend, int list) {}

    private record Position(int list, int index, Frontend.Backend backend, int memberPort) {}

    private final EndpointMaps maps;
    private final Map<Name, Written> written = new HashMap<>();
    private int lastList;

    public ServiceTable(EndpointMaps maps) {
        this.maps = maps;
    }

    /**
     * @throws LinuxException if the kernel has no room; the frontends that were to change are then
     *     missing, so kube-proxy serves them
     */
    public void write(List<Frontend> frontends) {
        Map<Name, Frontend> wanted = new HashMap<>();
        frontends.forEach(one ->
                wanted.putIfAbsent(new Name(one.address(), one.protocol(), one.port()), one));
        remove(written.keySet().stream().filter(name -> !wanted.containsKey(name)).toList());
        Map<Name, Written> changed = new HashMap<>();
        List<Written> replaced = new ArrayList<>();
        wanted.forEach((name, frontend) -> {
            Written before = written.get(name);
            if (before == null || !before.frontend().equals(frontend)) {
                changed.put(name, new Written(frontend, ++lastList));
                Optional.ofNullable(before).ifPresent(replaced::add);
            }
        });
        written.putAll(changed);
        try {
            put(changed);
        } catch (LinuxException full) {
            remove(changed.keySet());
            throw full;
        } finally {
            removeLists(replaced);
        }
    }

    private void put(Map<Name, Written> changed) {
        MapEntries.put(
                maps.of(Table.BACKENDS),
                backends(changed.values()),
                ServiceTable::backendKey,
                (value, position) -> {
                    Frontend.Backend backend = position.backend();
                    Addresses.setAddress(Translation.OTHER_ADDRESS, value, backend.address());
                    Addresses.setPort(Translation.OTHER_PORT, value, backend.port());
                    Addresses.setMac(Translation.MAC, value, backend.mac());
                });
        MapEntries.put(
                maps.of(Table.MEMBERS),
                members(changed.values()),
                ServiceTable::memberKey,
                (_, _) -> {});
        MapEntries.put(
                maps.of(Table.FRONTENDS),
                changed.keySet(),
                ServiceTable::frontendKey,
                (value, name) -> {
                    Choices.LIST.set(value, changed.get(name).list());
                    Choices.COUNT.set(value, choices(changed.get(name).frontend()));
                });
    }

    /** The programs rewrite only TCP and UDP, and within one family. */
    private static int choices(Frontend frontend) {
        boolean isTranslated =
                frontend.isTranslated()
                        && frontend.protocol() != Protocol.SCTP
                        && frontend.backends().stream()
                                .allMatch(one ->
                                        one.address().isIpv4() == frontend.address().isIpv4());
        return isTranslated ? frontend.backends().size() : 0;
    }

    private void remove(Collection<Name> names) {
        MapEntries.remove(maps.of(Table.FRONTENDS), names, ServiceTable::frontendKey);
        removeLists(names.stream().map(written::get).toList());
        names.forEach(written::remove);
    }

    private void removeLists(Collection<Written> lists) {
        MapEntries.remove(maps.of(Table.BACKENDS), backends(lists), ServiceTable::backendKey);
        MapEntries.remove(maps.of(Table.MEMBERS), members(lists), ServiceTable::memberKey);
    }

    private static List<Position> backends(Collection<Written> lists) {
        List<Position> positions = new ArrayList<>();
        for (Written list : lists) {
            List<Frontend.Backend> backends = list.frontend().backends();
            for (int i = 0; i < backends.size(); i++) {
                positions.add(
                        new Position(list.list(), i, backends.get(i), backends.get(i).port()));
            }
        }
        return positions;
    }

    private static List<Position> members(Collection<Written> lists) {
        List<Position> members = backends(lists);
        for (Written list : lists) {
            Frontend frontend = list.frontend();
            frontend.backends().forEach(one -> members.add(new Position(list.list(), 0, one, 0)));
            frontend.draining()
                    .forEach(one -> members.add(new Position(list.list(), 0, one, one.port())));
        }
        return members;
    }

    private static void frontendKey(MemorySegment key, Name name) {
        Addresses.setAddress(FrontendKey.ADDRESS, key, name.address());
        Addresses.setPort(FrontendKey.PORT, key, name.port());
        FrontendKey.PROTOCOL.set(key, name.protocol().number());
    }

    private static void backendKey(MemorySegment key, Position position) {
        BackendKey.LIST.set(key, position.list());
        BackendKey.INDEX.set(key, position.index());
    }

    private static void memberKey(MemorySegment key, Position position) {
        Addresses.setAddress(MemberKey.ADDRESS, key, position.backend().address());
        MemberKey.LIST.set(key, position.list());
        Addresses.setPort(MemberKey.PORT, key, position.memberPort());
    }
}
