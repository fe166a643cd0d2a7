package io.belay.replication.snapshot;

import java.util.ArrayList;
import java.util.List;

import org.agrona.DirectBuffer;

/** Records the messages that are sent. A test can make it apply back pressure. */
public final class SentMessages implements SnapshotOutput
{
    public final List<SnapshotRequest> requests = new ArrayList<>();
    public final List<SnapshotResponse> responses = new ArrayList<>();
    public final List<byte[]> chunks = new ArrayList<>();
    public boolean isFull;
    public int chunkLengthMax = 1 << 20;

    @Override
    public boolean request(final SnapshotRequest request)
    {
        return !isFull && requests.add(request);
    }

    @Override
    public boolean response(
        final SnapshotResponse response, final DirectBuffer buffer, final int offset, final int length)
    {
        if (isFull)
        {
            return false;
        }

        final byte[] chunk = new byte[length];
        buffer.getBytes(offset, chunk);
        responses.add(response);

        return chunks.add(chunk);
    }

    @Override
    public int chunkLengthMax(final int nodeId)
    {
        return chunkLengthMax;
    }

    public SnapshotRequest lastRequest()
    {
        return requests.get(requests.size() - 1);
    }

    public SnapshotResponse lastResponse()
    {
        return responses.get(responses.size() - 1);
    }
}
