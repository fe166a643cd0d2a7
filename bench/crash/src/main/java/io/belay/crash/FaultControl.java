package io.belay.crash;

import java.nio.MappedByteBuffer;
import java.nio.file.Path;

import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Controls the fault library that is preloaded into the processes of one machine, through a memory-mapped file. The layout of
 * that file is documented in {@code faults.c}.
 */
public final class FaultControl implements AutoCloseable
{
    private static final int CLOCK_OFFSET_NS = 0;
    private static final int MODE = 8;
    private static final int DELAY_US = 16;
    private static final int FAILED_AT_NS = 24;
    private static final int LENGTH = 4096;

    private final Path path;
    private final MappedByteBuffer mapped;
    private final UnsafeBuffer buffer;

    /** The behaviour of fsync. */
    enum Mode
    {
        /** Normal operation. */
        HEALTHY(0),
        /** The next fsync fails; later ones succeed. */
        FAIL_ONCE(1),
        /** Every fsync fails. */
        FAIL(2),
        /** Every fsync is delayed. */
        DELAY(3),
        /** Every fsync blocks until the mode returns to normal. */
        HOLD(4);

        private final int code;

        Mode(final int code)
        {
            this.code = code;
        }
    }

    private FaultControl(final Path path, final MappedByteBuffer mapped)
    {
        this.path = path;
        this.mapped = mapped;
        buffer = new UnsafeBuffer(mapped);
    }

    public static FaultControl create(final Path path)
    {
        return new FaultControl(path.toAbsolutePath(), IoUtil.mapNewFile(path.toFile(), LENGTH));
    }

    Path path()
    {
        return path;
    }

    public void clockOffsetNs(final long offsetNs)
    {
        buffer.putLongVolatile(CLOCK_OFFSET_NS, offsetNs);
    }

    void disk(final Mode mode, final long delayUs)
    {
        buffer.putLongVolatile(MODE, Mode.HEALTHY.code);
        buffer.putLongVolatile(FAILED_AT_NS, 0);
        buffer.putLongVolatile(DELAY_US, delayUs);
        buffer.putLongVolatile(MODE, mode.code);
    }

    /** Returns the {@link System#nanoTime} of the first fsync failure since the mode was set, or 0 if there was none. */
    long failedAtNs()
    {
        return buffer.getLongVolatile(FAILED_AT_NS);
    }

    @Override
    public void close()
    {
        IoUtil.unmap(mapped);
    }
}
