package weave.kernel.endpoint;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import weave.core.policy.AddressPrefix;

/**
 * An independent reader of DNS answers, for a container that may reach {@code api.example.com} and
 * {@code *.example.org}.
 */
final class AnswerModel {
    /** The limits of the manual. */
    private static final int POINTER_LIMIT = 1536;

    private static final int HOPS_MAX = 32;
    private static final int NAMES_MAX = 7;

    /** Each allowed address, once for each of its allowed names. */
    final List<AddressPrefix> allowed = new ArrayList<>();

    final List<AddressPrefix> others = new ArrayList<>();

    /** How many of the allowed addresses have only an alias's target as their name. */
    int aliased;

    int incomplete;

    private final ByteBuffer in;
    private boolean isQuestionAllowed;
    private int allowedTargets;

    /** The last name of the chain; {@code null} once that is broken. */
    private String current;

    /**
     * @param text as far as it could be read
     * @param end the offset behind the name in its record
     */
    private record Name(String text, boolean isValid, boolean isBeyondLimit, int end) {}

    /** Reads a message up to its first fault. */
    AnswerModel(byte[] message) {
        in = ByteBuffer.wrap(message);
        try {
            read();
        } catch (BufferUnderflowException | IndexOutOfBoundsException _) {
            // The message is truncated.
        }
    }

    private static boolean isAllowed(String name) {
        return name.equals("api.example.com") || name.endsWith(".example.org");
    }

    private void read() {
        int answers = in.getChar(6);
        if ((in.getChar(2) & 0xF80F) != 0x8000 || in.getChar(4) != 1) {
            return;
        }
        Name question = name(12, Integer.MAX_VALUE, 0);
        if (!question.isValid() || in.getChar(question.end() + 2) != 1) {
            return;
        }
        in.position(question.end() + 4);
        current = question.text();
        isQuestionAllowed = isAllowed(current);
        for (int i = 0; i < answers; i++) {
            int start = in.position();
            if (!skipName()) {
                return;
            }
            record(isOnChain(name(start, Integer.MAX_VALUE, HOPS_MAX)));
        }
    }

    private boolean isOnChain(Name owner) {
        if (current != null && owner.isBeyondLimit() && current.startsWith(owner.text())) {
            abandon();
        }
        return owner.isValid() && owner.text().equals(current);
    }

    private void abandon() {
        incomplete += isQuestionAllowed ? 0 : 1;
        current = null;
    }

    private void record(boolean isOnChain) {
        int typeAndClass = in.getInt();
        in.getInt();
        byte[] data = new byte[in.getChar()];
        if (typeAndClass == 0x5_0001 && isOnChain) {
            follow(
                    name(in.position(), in.position() + data.length, HOPS_MAX),
                    in.position() + data.length);
        }
        in.get(data);
        if (typeAndClass == (data.length == 4 ? 0x1_0001 : 0x1C_0001)) {
            AddressPrefix.of(data)
                    .filter(ResolvingPort::isOutside)
                    .ifPresent(address -> add(address, isOnChain));
        }
    }

    private void follow(Name target, int end) {
        if (target.isBeyondLimit()) {
            abandon();
        }
        current = target.isValid() && target.end() == end ? target.text() : null;
        if (current != null && !isQuestionAllowed && isAllowed(current)) {
            incomplete += allowedTargets == NAMES_MAX ? 1 : 0;
            allowedTargets = Math.min(NAMES_MAX, allowedTargets + 1);
        }
    }

    private void add(AddressPrefix address, boolean isOnChain) {
        int names = isQuestionAllowed ? 1 : isOnChain ? allowedTargets : 0;
        allowed.addAll(Collections.nCopies(names, address));
        if (names == 0) {
            others.add(address);
        } else if (!isQuestionAllowed) {
            aliased++;
        }
    }

    private boolean skipName() {
        for (int length = in.get() & 0xFF; length != 0; length = in.get() & 0xFF) {
            if (length > 63) {
                in.get();
                return length >= 0xC0;
            }
            in.get(new byte[length]);
        }
        return true;
    }

    /**
     * @param limit the end of the record's data
     */
    private Name name(int start, int limit, int hopsMax) {
        StringBuilder text = new StringBuilder();
        int end = -1;
        int hops = 0;
        int labelLeft = 0;
        int pointer = -1;
        for (int at = start; at < (end < 0 ? limit : end); ) {
            if (end >= 0 && at >= POINTER_LIMIT) {
                return new Name(text.toString(), false, true, end);
            }
            int value = in.get(at++) & 0xFF;
            if (pointer >= 0) {
                end = end < 0 ? at : end;
                at = ++hops > hopsMax ? end : pointer | value;
                pointer = -1;
            } else if (labelLeft > 0) {
                labelLeft--;
                text.append((char) (value >= 'A' && value <= 'Z' ? value + 'a' - 'A' : value));
                if (value == 0 || value == '.' || text.length() > 253) {
                    break;
                }
            } else if (value == 0) {
                return new Name(text.toString(), !text.isEmpty(), false, end < 0 ? at : end);
            } else if (value >= 0xC0) {
                pointer = (value & 0x3F) << 8;
            } else if (value > 63) {
                break;
            } else {
                labelLeft = value;
                text.append(text.isEmpty() ? "" : ".");
            }
        }
        return new Name(text.toString(), false, false, end);
    }
}
