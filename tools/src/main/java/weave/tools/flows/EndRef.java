package weave.tools.flows;

import weave.tools.flows.model.FlowEnd;

/**
 * The holder of an address or port, as recorded flows refer to it. A name or label that arrives
 * after the first packet changes the description, also for earlier flows. The next holder of the
 * address gets another instance.
 */
final class EndRef {
    static final EndRef OVERFLOW = new EndRef(FlowEnd.OVERFLOW);

    private FlowEnd end;

    EndRef(FlowEnd end) {
        this.end = end;
    }

    FlowEnd end() {
        return end;
    }

    /** A deleted pod loses its labels and owner before its port goes; it keeps them here. */
    void update(FlowEnd current) {
        if (!current.equals(end) && (!current.labels().isEmpty() || end.labels().isEmpty())) {
            end = current;
        }
    }
}
