package weave.tools.node;

import java.util.Optional;

/** Reports whether another running host has this peer's name. */
final class NodeIdentity implements Service {
    NodeIdentity(NodeParts parts) {}

    @Override
    public String name() {
        return "identity";
    }

    /**
     * Why this peer may not use the address ranges of its name; empty if it may. On the control
     * loop.
     */
    Optional<String> allocationHold() {
        return Optional.empty();
    }

    @Override
    public void close() {}
}
