package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R2;

import weave.core.policy.PolicyTables;
import weave.kernel.endpoint.maps.PolicyLayouts.PortsKey;
import weave.kernel.endpoint.maps.PolicyLayouts.RowKey;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;

/**
 * The last step of a verdict: whether a side allows a port for a group of addresses.
 *
 * @param key room for a {@link PortsKey}, and so for a {@link RowKey}
 */
record PortCheck(ProgramWriter writer, Location epoch, Location key) {
    /** Continues if it does. */
    void require(Location side, Location group, Location protocol, Location port, Label denied) {
        Label allowed = new Label("port allowed");
        findPortSet(side, group, denied);
        writer.asm
                .load(R2, Scalar.VALUE.at(R0))
                .jumpIf(R2, EQUAL, PolicyTables.NO_PORTS, denied)
                .jumpIf(R2, EQUAL, PolicyTables.ALL_PORTS, allowed)
                .store(key.get(PortsKey.SET), R2)
                .store(key.get(PortsKey.PREFIX_BITS), PortsKey.ALL_BITS)
                .store(key.get(PortsKey.PADDING), 0);
        writer.copy(key.get(PortsKey.EPOCH), epoch);
        writer.copy(key.get(PortsKey.PROTOCOL), protocol);
        writer.copy(key.get(PortsKey.PORT), port);
        writer.lookUp(Table.PORTS, key, denied);
        writer.asm.label(allowed);
    }

    /** R0 then points to the number of the port set. */
    private void findPortSet(Location side, Location group, Label missing) {
        Label usual = new Label("no row of its own");
        Label found = new Label("row found");
        writer.copy(key.get(RowKey.EPOCH), epoch);
        writer.copy(key.get(RowKey.SIDE), side);
        writer.copy(key.get(RowKey.GROUP), group);
        writer.lookUp(Table.ROWS, key, usual);
        writer.asm.jump(found).label(usual).store(key.get(RowKey.GROUP), PolicyTables.OTHER_GROUPS);
        writer.lookUp(Table.ROWS, key, missing);
        writer.asm.label(found);
    }
}
