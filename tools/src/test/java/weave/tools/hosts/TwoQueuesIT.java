package weave.tools.hosts;

import java.util.List;
import weave.testkit.Soak;

/** As on a machine with 8 cores, in clear. */
@Soak
class TwoQueuesIT extends QueuesCases {
    @Override
    List<String> flags() {
        return List.of("--queues=2", "--threads=adaptive");
    }

    @Override
    int threads() {
        return 4;
    }
}
