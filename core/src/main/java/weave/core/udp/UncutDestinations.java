package weave.core.udp;

import java.util.concurrent.TimeUnit;

/**
 * Where the kernel does not cut messages at present, because a device on the way there computes no
 * checksums or an IPsec policy applies. Each is tried again after a minute: routes, devices and
 * policies change. If there are more than fit, the oldest is tried again early.
 */
final class UncutDestinations {
    private static final int COUNT_MAX = 64;
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final UdpAddress[] destinations = new UdpAddress[COUNT_MAX];
    private final long[] sinceNanos = new long[COUNT_MAX];
    private int count;

    void add(UdpAddress destination, long nowNanos) {
        if (count == COUNT_MAX) {
            remove(0);
        }
        destinations[count] = destination;
        sinceNanos[count] = nowNanos;
        count++;
    }

    boolean contains(UdpAddress destination) {
        for (int i = 0; i < count; i++) {
            if (destinations[i].equals(destination)) {
                return true;
            }
        }
        return false;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Forgets those that are to be tried again. */
    void expire(long nowNanos) {
        while (count > 0 && nowNanos - sinceNanos[0] >= RETRY_NANOS) {
            remove(0);
        }
    }

    private void remove(int index) {
        count--;
        System.arraycopy(destinations, index + 1, destinations, index, count - index);
        System.arraycopy(sinceNanos, index + 1, sinceNanos, index, count - index);
    }
}
