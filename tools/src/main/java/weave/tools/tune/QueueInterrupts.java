package weave.tools.tune;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The interrupts of a NIC's active queues, in the order of the queues. Only their names tell them
 * from a driver's management vectors and unused ones.
 *
 * @param receive those of the receive queues, which may also serve a transmit queue
 * @param transmit those that serve only a transmit queue
 */
record QueueInterrupts(List<Interrupt> receive, List<Interrupt> transmit) {
    private static final String INDEX = "[-._]?([0-9]{1,4})(?:@.*)?$";

    /** Matches eth0-TxRx-3, eth0-rx-3, mlx5_comp3@pci:…, virtio1-input.3 and the like. */
    private static final Pattern RECEIVE =
            Pattern.compile("(?i)(?:rx|rxtx|comp|input|fp|mana_q)" + INDEX);

    private static final Pattern TRANSMIT = Pattern.compile("(?i)(?:tx|output)" + INDEX);

    /** The flow directors of i40e and ice have a queue of their own: i40e-…:fdir-TxRx-0. */
    private static final Pattern CONTROL = Pattern.compile(":(?:fdir|ctrl)-");

    /** The first half of gve's blocks transmits, and the second receives. */
    private static final Pattern GVE_BLOCK = Pattern.compile("ntfy-(?:blk|block)" + INDEX);

    /** The ports of an mlx4 share these, and its queues take them in no fixed order. */
    private static final Pattern MLX4_VECTOR = Pattern.compile("^mlx4" + INDEX);

    static QueueInterrupts of(List<Interrupt> all, String nic, int rxQueues, int txQueues) {
        // ixgbe and igb give the management vector the NIC's name, which may look like a queue's.
        List<Interrupt> rest = new ArrayList<>(all);
        rest.removeIf(irq -> irq.name().equals(nic) || CONTROL.matcher(irq.name()).find());
        List<Interrupt> blocks = take(rest, GVE_BLOCK);
        if (!blocks.isEmpty()) {
            int half = blocks.size() / 2;
            return new QueueInterrupts(
                    first(blocks.subList(half, blocks.size()), rxQueues),
                    first(blocks.subList(0, half), txQueues));
        }
        List<Interrupt> shared = take(rest, MLX4_VECTOR);
        if (!shared.isEmpty()) {
            return new QueueInterrupts(shared, List.of());
        }
        List<Interrupt> receive = take(rest, RECEIVE);
        return new QueueInterrupts(first(receive, rxQueues), first(take(rest, TRANSMIT), txQueues));
    }

    /** Removes those whose names match, and returns them by the index in the name. */
    private static List<Interrupt> take(List<Interrupt> interrupts, Pattern pattern) {
        Map<Integer, Interrupt> byIndex = new TreeMap<>();
        for (Interrupt irq : List.copyOf(interrupts)) {
            Matcher name = pattern.matcher(irq.name());
            if (name.find()) {
                byIndex.putIfAbsent(Integer.valueOf(name.group(1)), irq);
                interrupts.remove(irq);
            }
        }
        return List.copyOf(byIndex.values());
    }

    /** mlx5, gve and virtio-net also request the interrupts of the queues that they do not use. */
    private static List<Interrupt> first(List<Interrupt> interrupts, int queues) {
        return interrupts.stream().limit(queues).toList();
    }
}
