package weave.gossip.gob;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** A list that reuses the bytes of the head and tail that it shares with the one written last. */
final class IncrementalList<E> extends GobList<E> {
    private List<E> last = List.of();
    private byte[] bytes = {};

    /** Where each element begins in {@link #bytes}, and where the last one ends. */
    private int[] offsets = {0};

    IncrementalList(GobType<E> element) {
        super(element);
    }

    @Override
    void write(GobOutput out, List<E> values) {
        update(List.copyOf(values));
        out.uint(values.size());
        out.append(bytes, 0, bytes.length);
    }

    private void update(List<E> next) {
        int shared = Math.min(last.size(), next.size());
        int head = 0;
        while (head < shared && Objects.equals(last.get(head), next.get(head))) {
            head++;
        }
        int oldEnd = last.size();
        int newEnd = next.size();
        while (Math.min(oldEnd, newEnd) > head
                && Objects.equals(last.get(oldEnd - 1), next.get(newEnd - 1))) {
            oldEnd--;
            newEnd--;
        }
        int[] newOffsets = Arrays.copyOf(offsets, next.size() + 1);
        GobOutput out = new GobOutput();
        out.append(bytes, 0, offsets[head]);
        for (int i = head; i < newEnd; i++) {
            newOffsets[i] = out.length();
            element.write(out, next.get(i));
        }
        int shift = out.length() - offsets[oldEnd];
        for (int i = newEnd; i < newOffsets.length; i++) {
            newOffsets[i] = offsets[i - newEnd + oldEnd] + shift;
        }
        out.append(bytes, offsets[oldEnd], bytes.length - offsets[oldEnd]);
        last = next;
        bytes = out.drain();
        offsets = newOffsets;
    }
}
