package io.belay.bench.floor;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;

import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.Target;
import org.agrona.CloseHelper;

/**
 * Measures the disk alone: a request writes a record to a preallocated file and completes with the next fsync. All pending
 * requests share one fsync.
 */
final class DiskWriter implements Target
{
    private static final long FILE_BYTES = 64L << 20;

    private final CompletionListener listener;
    private final ByteBuffer record;
    private final PreparedFile file;
    private long written;
    private long answered;

    DiskWriter(final ChildSpec spec, final CompletionListener listener)
    {
        this.listener = listener;
        record = ByteBuffer.allocateDirect(spec.bytesUpTo(NioPair.BATCH_BYTES));
        file = PreparedFile.create(
            Path.of(spec.data(), ProcessHandle.current().pid() + ".dat"), spec.number("file.bytes", FILE_BYTES));
    }

    @Override
    public Map<String, String> settings()
    {
        return Map.of(
            "processes", "two at the same time, each with a file of its own on one disk",
            "file", (FILE_BYTES >> 20) + " MiB, zero-filled in 4 KiB writes and synced before",
            "record", "FileChannel.write, then force(false), which is fdatasync");
    }

    @Override
    public boolean send(final long id)
    {
        file.append(record.clear().putLong(0, written++));

        return true;
    }

    @Override
    public int poll()
    {
        final int count = (int)(written - answered);
        if (count > 0)
        {
            file.sync();
        }

        while (answered < written)
        {
            listener.onCompleted(answered++);
        }

        return count;
    }

    @Override
    public void close()
    {
        CloseHelper.close(file);
    }
}
