package weave.gossip.ipam;

import java.util.List;

/**
 * Keeps freed addresses from being reused while some host's policy tables may still name their
 * previous holders. Called on the control loop only.
 */
public interface Quarantine {
    /** Lets every address be reused at once. */
    Quarantine NONE =
            new Quarantine() {
                @Override
                public void freed(List<AddressRange> addresses) {}

                @Override
                public List<AddressRange> addresses() {
                    return List.of();
                }
            };

    /** Receives addresses that are no longer in use on this host. */
    void freed(List<AddressRange> addresses);

    /** The addresses to allocate or donate only if there are no others. */
    List<AddressRange> addresses();
}
