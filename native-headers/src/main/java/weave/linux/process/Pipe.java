package weave.linux.process;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Files;
import weave.linux.call.Sockets;

/** A pipe whose reads and writes never block. For one thread. */
final class Pipe implements AutoCloseable {
    private static final int WRITE_LENGTH_MAX = 1 << 16;

    private final CallState state = new CallState();
    private final FileDescriptor readEnd;
    private final FileDescriptor writeEnd;

    Pipe() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment ends = arena.allocate(JAVA_INT, 2);
            int flags = Files.O_CLOEXEC | Files.O_NONBLOCK;
            LinuxException.check("create a pipe", Files.pipe2(state, ends.address(), flags));
            readEnd = new FileDescriptor("pipe", ends.getAtIndex(JAVA_INT, 0));
            writeEnd = new FileDescriptor("pipe", ends.getAtIndex(JAVA_INT, 1));
        }
    }

    /** Opening this file yields a new, blocking descriptor for the read end. */
    File readEnd() {
        return file(readEnd);
    }

    /** The same for the write end. */
    File writeEnd() {
        return file(writeEnd);
    }

    private static File file(FileDescriptor end) {
        return new File("/proc/self/fd/" + end.number());
    }

    /** Returns all that the pipe holds now. */
    byte[] read() {
        int length = Sockets.ioctlInt(state, readEnd.number(), Files.FIONREAD);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(LinuxException.check("read a pipe", length));
            int count = Files.read(state, readEnd.number(), buffer.address(), length);
            return buffer.asSlice(0, Math.max(0, count)).toArray(JAVA_BYTE);
        }
    }

    /** Whether a process may still write. Discards a byte if there is one. */
    boolean hasWriter() {
        try (Arena arena = Arena.ofConfined()) {
            return Files.read(state, readEnd.number(), arena.allocate(1).address(), 1) != 0;
        }
    }

    /** Returns how many bytes fitted; all of them if no reader is left. */
    int write(byte[] bytes, int offset) {
        int length = Math.min(bytes.length - offset, WRITE_LENGTH_MAX);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(length);
            MemorySegment.copy(bytes, offset, buffer, JAVA_BYTE, 0, length);
            int count = Files.write(state, writeEnd.number(), buffer.address(), length);
            return count == -Errno.EPIPE ? bytes.length - offset : Math.max(0, count);
        }
    }

    void closeReadEnd() {
        readEnd.close();
    }

    void closeWriteEnd() {
        writeEnd.close();
    }

    @Override
    public void close() {
        closeReadEnd();
        closeWriteEnd();
    }
}
