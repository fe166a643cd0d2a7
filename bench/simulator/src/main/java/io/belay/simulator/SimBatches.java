package io.belay.simulator;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

import io.belay.sbe.repair.EntryBundleDecoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.concurrent.UnsafeBuffer;

/** Expands batches into the entries that they encode, for the simulator's checks. */
final class SimBatches
{
    private SimBatches()
    {
    }

    /** Returns the entries in a message of a WAL stream: the frames of an intact batch, the message itself, or none. */
    static List<byte[]> entriesOf(final byte[] message)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        if (Entry.isEntry(Entry.templateId(buffer, 0)))
        {
            return List.of(message);
        }

        final List<byte[]> frames = new ArrayList<>();
        if (Defect.NONE == FrameBatch.check(buffer, 0, message.length) && new Crc32c().matches(buffer, 0, message.length))
        {
            final FrameBatch batch = new FrameBatch().wrap(buffer, 0);
            while (batch.next())
            {
                final byte[] frame = new byte[batch.frameLength()];
                batch.expandTo(new UnsafeBuffer(frame), 0);
                frames.add(frame);
            }
        }

        return List.copyOf(frames);
    }

    /** Replaces the bundles in a WAL stream by their entries, so that a script can cut a catch-up after any entry. */
    static void unpackBundles(final Queue<byte[]> messages)
    {
        for (int i = messages.size(); i > 0; i--)
        {
            final byte[] message = messages.remove();
            final boolean isBundle = EntryBundleDecoder.TEMPLATE_ID == Entry.templateId(new UnsafeBuffer(message), 0);
            messages.addAll(isBundle ? entriesOfBundle(message) : List.of(message));
        }
    }

    static List<byte[]> entriesOfBundle(final byte[] message)
    {
        final List<byte[]> entries = new ArrayList<>();
        final ByteBuffer bytes = ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN);
        bytes.position(Entry.HEADER_LENGTH + EntryBundleDecoder.entriesHeaderLength());
        while (bytes.hasRemaining())
        {
            final byte[] entry = new byte[bytes.getChar()];
            bytes.get(entry);
            entries.addAll(entriesOf(entry));
        }

        return entries;
    }
}
