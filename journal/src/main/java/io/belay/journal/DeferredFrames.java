package io.belay.journal;

import java.util.function.Consumer;

/**
 * The last few frames of one client that have not been entered into a market's deduplication table yet. Not thread-safe.
 * <p>
 * A journal updates the table for every frame but rarely reads it. With many markets the table is not in the CPU's cache, and
 * entering several frames at a time shares those cache misses.
 */
final class DeferredFrames
{
    private static final int CAPACITY = 16;

    /** For each frame: the distance of its sequence from the first one, and its checksum. */
    private final int[] packedFrames = new int[2 * CAPACITY];
    private int count;
    private long clientId;
    private long epoch;
    private long firstSequence;
    private long firstTxid;

    /** Has the effect of {@link ClientWindows#onFrame} once {@link #applyTo} has been called. */
    void add(
        final ClientWindows table, final long client, final long sequence, final long txid, final long frameEpoch, final int crc)
    {
        final long distance = sequence - firstSequence;
        if (CAPACITY == count || client != clientId || frameEpoch != epoch || txid != firstTxid + count ||
            distance != (int)distance)
        {
            applyTo(table);
            clientId = client;
            epoch = frameEpoch;
            firstSequence = sequence;
            firstTxid = txid;
        }

        packedFrames[2 * count] = (int)(sequence - firstSequence);
        packedFrames[2 * count + 1] = crc;
        count++;
    }

    void applyTo(final ClientWindows table)
    {
        for (int i = 0; i < count; i++)
        {
            table.onFrame(clientId, firstSequence + packedFrames[2 * i], firstTxid + i, epoch, packedFrames[2 * i + 1]);
        }
        count = 0;
    }

    /** See {@link HeapLayout}. */
    void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(packedFrames);
    }
}
