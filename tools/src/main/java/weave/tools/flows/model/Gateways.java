package weave.tools.flows.model;

import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The containers that have forwarded a flow between its ends. Their policies apply to it.
 *
 * @param entered those that received it from the overlay, as ingress
 * @param left those that sent it into the overlay, as egress
 */
public record Gateways(List<FlowEnd> entered, List<FlowEnd> left) {
    private static final Comparator<FlowEnd> ORDER =
            Comparator.comparing(FlowEnd::displayName).thenComparing(FlowEnd::host);

    public static final Gateways NONE = new Gateways(List.of(), List.of());

    public Gateways {
        entered = entered.stream().distinct().sorted(ORDER).toList();
        left = left.stream().distinct().sorted(ORDER).toList();
    }

    public static Gateways entering(FlowEnd gateway) {
        return new Gateways(List.of(gateway), List.of());
    }

    public static Gateways leaving(FlowEnd gateway) {
        return new Gateways(List.of(), List.of(gateway));
    }

    public boolean isEmpty() {
        return entered.isEmpty() && left.isEmpty();
    }

    /** Each gateway once. */
    public Stream<FlowEnd> all() {
        return Stream.concat(entered.stream(), left.stream()).distinct();
    }

    public Gateways plus(Gateways other) {
        if (other.isEmpty()) {
            return this;
        }
        return new Gateways(
                Stream.concat(entered.stream(), other.entered.stream()).toList(),
                Stream.concat(left.stream(), other.left.stream()).toList());
    }

    public Gateways map(UnaryOperator<FlowEnd> change) {
        if (isEmpty()) {
            return this;
        }
        return new Gateways(
                entered.stream().map(change).toList(), left.stream().map(change).toList());
    }
}
