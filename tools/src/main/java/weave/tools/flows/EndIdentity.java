package weave.tools.flows;

import weave.tools.flows.model.FlowEnd;

/** What identifies an end on all hosts, which may differ in its other fields. */
record EndIdentity(FlowEnd.Kind kind, String name, String host) {
    static final EndIdentity OVERFLOW = of(FlowEnd.OVERFLOW);

    static EndIdentity of(FlowEnd end) {
        return new EndIdentity(
                end.kind(),
                end.displayName(),
                end.kind() == FlowEnd.Kind.CONTAINER ? end.host() : "");
    }

    boolean is(FlowEnd end) {
        return equals(of(end));
    }
}
