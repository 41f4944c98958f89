package weave.kernel.endpoint.maps;

import java.util.Map;
import java.util.Set;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.PolicyLayouts.GroupKey;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;

/**
 * Writes the maps of {@code RuleCheck}. New addresses are written beside the old ones, under
 * another epoch, so that no packet sees half of them.
 */
public final class RuleTable {
    /** The one value of {@link Table#RULE_STATE}. */
    public static final class RuleState {
        static final Struct LAYOUT = new Struct();

        /** 0 if no rule decides by address. */
        public static final Field EPOCH = LAYOUT.u32();

        /** 1 if connections that already bypass the bridge must be checked too. */
        public static final Field APPLIES_TO_OPEN = LAYOUT.u32();

        private RuleState() {}
    }

    /** An {@link AddressRoles}; its key is a {@link GroupKey}. */
    public static final class Roles {
        static final Struct LAYOUT = new Struct();
        public static final Field AS_CLIENT = LAYOUT.u64();
        public static final Field AS_SERVER = LAYOUT.u64();
        public static final Field AS_FRONTEND = LAYOUT.u64();

        private Roles() {}
    }

    private final EndpointMaps maps;
    private Map<AddressPrefix, AddressRoles> written = Map.of();
    private boolean appliesToOpen;
    private int epoch;

    /** The previous epoch's keys, which packets may still be reading. */
    private Set<AddressPrefix> retired = Set.of();

    public RuleTable(EndpointMaps maps) {
        this.maps = maps;
    }

    /**
     * @return whether anything has changed
     * @throws LinuxException if the kernel has no room; the previous addresses then remain
     */
    public boolean write(Map<AddressPrefix, AddressRoles> addresses, boolean includesOpen) {
        if (addresses.equals(written) && includesOpen == appliesToOpen) {
            return false;
        }
        BpfMap map = maps.of(Table.RULE_ROLES);
        MapEntries.remove(map, retired, keyIn(epoch - 1));
        try {
            MapEntries.put(
                    map,
                    addresses.keySet(),
                    keyIn(epoch + 1),
                    (value, prefix) -> {
                        AddressRoles roles = addresses.get(prefix);
                        Roles.AS_CLIENT.set(value, roles.asClient());
                        Roles.AS_SERVER.set(value, roles.asServer());
                        Roles.AS_FRONTEND.set(value, roles.asFrontend());
                    });
        } catch (LinuxException full) {
            MapEntries.remove(map, addresses.keySet(), keyIn(epoch + 1));
            throw full;
        }
        retired = written.keySet();
        written = Map.copyOf(addresses);
        appliesToOpen = includesOpen;
        epoch++;
        publish();
        return true;
    }

    private void publish() {
        MapEntries.setFirst(
                maps.of(Table.RULE_STATE),
                state -> {
                    RuleState.EPOCH.set(state, written.isEmpty() ? 0 : epoch);
                    RuleState.APPLIES_TO_OPEN.set(state, appliesToOpen ? 1 : 0);
                });
    }

    private static MapEntries.Encoder<AddressPrefix> keyIn(int epoch) {
        return (key, prefix) -> {
            GroupKey.PREFIX_BITS.set(key, GroupKey.FIXED_BITS + prefix.length());
            GroupKey.EPOCH.set(key, epoch);
            Addresses.setAddress(GroupKey.ADDRESS, key, prefix);
        };
    }
}
