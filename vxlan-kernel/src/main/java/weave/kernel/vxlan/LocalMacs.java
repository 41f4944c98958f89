package weave.kernel.vxlan;

import java.util.Set;
import weave.kernel.vxlan.device.MacMirror;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.MacEntries;

/** Mirrors the addresses of this host's containers into the VXLAN datapath's map. */
record LocalMacs(MacEntries macs, MacRoom room) implements MacMirror {
    @Override
    public void put(long mac, int kind, int linkIndex) {
        if (kind == DatapathMaps.BEHIND_TAP) {
            // It has moved to another host; user space reports which.
            macs.removeLocal(mac);
        } else {
            room.put(() -> macs.putLocal(mac, kind, linkIndex));
        }
    }

    @Override
    public void remove(long mac) {
        macs.removeLocal(mac);
    }

    @Override
    public void retainAll(Set<Long> kept) {
        macs.retainLocals(kept);
    }
}
