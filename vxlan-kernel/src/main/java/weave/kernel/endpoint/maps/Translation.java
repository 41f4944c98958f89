package weave.kernel.endpoint.maps;

import weave.core.frame.Ethernet;
import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;

/** The values that a packet's fields are rewritten to, in network order. */
public final class Translation {
    public static final Struct LAYOUT = new Struct();
    public static final Field OTHER_ADDRESS = LAYOUT.bytes(Addresses.LENGTH);
    public static final Field OWN_PORT = LAYOUT.u16();
    public static final Field OTHER_PORT = LAYOUT.u16();

    /** The destination MAC address; only for packets from the container. */
    public static final Field MAC = LAYOUT.bytes(Ethernet.MAC_LENGTH);

    static final Field PADDING = LAYOUT.bytes(6);

    /** Both ports, as in {@link ConnectionKey#PORTS}. */
    public static final Field PORTS = new Field(OWN_PORT.offset(), Integer.BYTES);

    private Translation() {}
}
