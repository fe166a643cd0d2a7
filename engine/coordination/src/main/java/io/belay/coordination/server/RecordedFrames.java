package io.belay.coordination.server;

import static io.belay.coordination.server.CoordinatorContexts.LOG_TERM_BYTES;
import static io.belay.coordination.server.CoordinatorContexts.SEGMENT_BYTES;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

import io.aeron.archive.client.AeronArchive;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks the frames in the segment files of a Raft log. An archive that refuses to truncate a recording inside a frame has
 * already stored the new stop position, and later extends the recording from there.
 */
final class RecordedFrames
{
    private RecordedFrames()
    {
    }

    /** Returns whether whole frames fill a stopped recording from its start position to its stop position. */
    static boolean areWhole(final Path archiveDirectory, final long recordingId, final long startPosition,
        final long stopPosition) throws IOException
    {
        final byte[] bytes = new byte[DataHeaderFlyweight.HEADER_LENGTH];
        final DataHeaderFlyweight header = new DataHeaderFlyweight(new UnsafeBuffer(bytes));
        long position = startPosition;
        while (position < stopPosition)
        {
            final long base = AeronArchive.segmentFileBasePosition(startPosition, position, LOG_TERM_BYTES, SEGMENT_BYTES);
            final Path file = archiveDirectory.resolve(recordingId + "-" + base + ".rec");
            try (InputStream segment = new BufferedInputStream(Files.newInputStream(file)))
            {
                segment.skipNBytes(position - base);
                while (position < Math.min(stopPosition, base + SEGMENT_BYTES))
                {
                    final long termOffset = position % LOG_TERM_BYTES;
                    if (segment.readNBytes(bytes, 0, bytes.length) < bytes.length || header.termOffset() != termOffset ||
                        header.frameLength() < bytes.length || header.frameLength() > LOG_TERM_BYTES - termOffset)
                    {
                        return false;
                    }

                    final int length = BitUtil.align(header.frameLength(), FrameDescriptor.FRAME_ALIGNMENT);
                    segment.skipNBytes(length - bytes.length);
                    position += length;
                }
            }
        }

        return position == stopPosition;
    }
}
