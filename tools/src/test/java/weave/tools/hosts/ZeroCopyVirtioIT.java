package weave.tools.hosts;

import org.junit.jupiter.api.BeforeAll;
import weave.testkit.Soak;

/** virtio-net with several queues. */
@Soak
class ZeroCopyVirtioIT extends ZeroCopyCases {
    @BeforeAll
    void bootWithVirtio() throws Exception {
        boot("virtio");
    }
}
