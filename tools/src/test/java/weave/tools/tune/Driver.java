package weave.tools.tune;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** NIC drivers, with the names and the order in which Linux requests their interrupts. */
enum Driver {
    MLX5("mlx5_core", 63, 1024, 8192, "sdfn"),
    MLX4("mlx4_en", 32, 1024, 8192, "sdfn"),
    ICE("ice", 64, 2048, 8160, "sdfn"),
    I40E("i40e", 64, 512, 4096, "sdfn"),
    IXGBE("ixgbe", 63, 512, 4096, "sd"),
    BNXT("bnxt_en", 37, 511, 2047, "sdfn"),
    /** After {@code ethtool -L … rx N tx N combined 0}. */
    BNXT_SPLIT("bnxt_en", 18, 511, 2047, "sdfn"),
    ENA("ena", 32, 1024, 16384, "sdfn"),
    GVE("gve", 16, 1024, 2048, ""),
    /** Before it named its interrupts after the PCI device. */
    GVE_OLD("gve", 16, 1024, 1024, ""),
    VIRTIO("virtio_net", 32, 256, 256, ""),
    /** Its channels interrupt through VMBus, not through MSI. */
    NETVSC("hv_netvsc", 32, 9362, 18139, "sdfn");

    /** What an interrupt serves. */
    enum Role {
        RECEIVE,
        TRANSMIT,
        OTHER
    }

    record Vector(String name, Role role) {}

    final String module;
    final int queuesMax;
    final int ring;
    final int ringMax;

    /** Empty if the driver does not report it. */
    final String udpHash;

    Driver(String module, int queuesMax, int ring, int ringMax, String udpHash) {
        this.module = module;
        this.queuesMax = queuesMax;
        this.ring = ring;
        this.ringMax = ringMax;
        this.udpHash = udpHash;
    }

    boolean hasSeparateChannels() {
        return List.of(MLX4, BNXT_SPLIT, GVE, GVE_OLD).contains(this);
    }

    /** The channel limits that {@code ethtool -l} shows beside those in use. */
    boolean showsAllLimits() {
        return List.of(ICE, BNXT, BNXT_SPLIT).contains(this);
    }

    List<Vector> vectors(String nic, String pci, int rx, int tx) {
        List<Vector> all = new ArrayList<>();
        switch (this) {
            case MLX5 -> {
                other(all, "mlx5_async0@pci:" + pci);
                add(all, queuesMax, rx, Role.RECEIVE, i -> "mlx5_comp" + i + "@pci:" + pci);
            }
            case MLX4 -> {
                other(all, "mlx4-async@pci:" + pci);
                add(all, rx, rx, Role.RECEIVE, i -> "mlx4-" + (i + 1) + "@" + pci);
            }
            case ICE -> {
                other(all, "ice-" + pci + ":misc");
                add(all, rx, rx, Role.RECEIVE, i -> "ice-" + nic + "-TxRx-" + i);
                other(all, "ice-" + pci + ":ctrl-TxRx-0");
            }
            case I40E -> {
                other(all, "i40e-" + pci + ":misc");
                add(all, rx, rx, Role.RECEIVE, i -> "i40e-" + nic + "-TxRx-" + i);
                other(all, "i40e-" + pci + ":fdir-TxRx-0");
            }
            case IXGBE -> {
                add(all, rx, rx, Role.RECEIVE, i -> nic + "-TxRx-" + i);
                other(all, nic);
            }
            case BNXT -> add(all, rx, rx, Role.RECEIVE, i -> nic + "-TxRx-" + i);
            case BNXT_SPLIT -> {
                add(all, rx, rx, Role.RECEIVE, i -> nic + "-rx-" + i);
                add(all, tx, tx, Role.TRANSMIT, i -> nic + "-tx-" + (rx + i));
            }
            case ENA -> {
                other(all, "ena-mgmnt@pci:" + pci);
                add(all, rx, rx, Role.RECEIVE, i -> nic + "-Tx-Rx-" + i);
            }
            case GVE -> {
                blocks(all, rx, tx, i -> "gve-ntfy-blk" + i + "@pci:" + pci);
                other(all, "gve-mgmnt@pci:" + pci);
            }
            case GVE_OLD -> {
                blocks(all, rx, tx, i -> nic + "-ntfy-block." + i);
                other(all, nic + "-mgmnt");
            }
            case VIRTIO -> virtqueues(all, "virtio" + pci.charAt(pci.length() - 1), rx);
            case NETVSC -> {}
        }
        return all;
    }

    private void blocks(List<Vector> all, int rx, int tx, IntFunction<String> name) {
        add(all, queuesMax, tx, Role.TRANSMIT, name);
        add(all, queuesMax, rx, Role.RECEIVE, i -> name.apply(queuesMax + i));
    }

    private void virtqueues(List<Vector> all, String device, int pairs) {
        other(all, device + "-config");
        for (int i = 0; i < queuesMax; i++) {
            all.add(new Vector(device + "-input." + i, i < pairs ? Role.RECEIVE : Role.OTHER));
            all.add(new Vector(device + "-output." + i, i < pairs ? Role.TRANSMIT : Role.OTHER));
        }
    }

    private static void other(List<Vector> all, String name) {
        all.add(new Vector(name, Role.OTHER));
    }

    private static void add(
            List<Vector> all, int requested, int used, Role role, IntFunction<String> name) {
        for (int i = 0; i < requested; i++) {
            all.add(new Vector(name.apply(i), i < used ? role : Role.OTHER));
        }
    }
}
