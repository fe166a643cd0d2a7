package io.belay.bench.audit;

import io.belay.bench.flow.OrderEvent;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.EntryHandler;
import io.belay.journal.JournalFiles;
import io.belay.journal.JournalReader;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads the live frames of a journal in journal order. A first pass finds the superseded tails, and a second pass delivers the
 * frames outside them. A frame in a superseded tail was never acknowledged, and is treated as absent.
 */
public final class JournalFrames
{
    private static final int POLL_LIMIT = 1024;

    private final Map<Long, List<Frame>> markets = new TreeMap<>();
    private final List<Tail> tails = new ArrayList<>();
    private final Set<Long> degradedEpochs = new HashSet<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final EpochStartDecoder epochStart = new EpochStartDecoder();
    private final Crc32c crc = new Crc32c();
    private final OrderEvent event = new OrderEvent();
    private long nextSequence;
    private boolean mayBeTorn;

    /** Receives each frame. The payload in the buffer is valid only during the call. */
    @FunctionalInterface
    public interface Handler
    {
        void onFrame(Frame frame, DirectBuffer buffer, int bytesOffset);
    }

    private record Tail(long marketId, long firstPosition, long bySequence)
    {
    }

    private JournalFrames()
    {
    }

    /**
     * Reads a journal from its files. The node may be running, stopped or crashed.
     *
     * @param directory    the journal's directory.
     * @param fromSequence the journal sequence to start at, or 0 to read everything.
     * @return the frames of the journal.
     * @throws IOException if the files cannot be read.
     */
    public static JournalFrames read(final Path directory, final long fromSequence) throws IOException
    {
        return collect(new JournalFrames(), directory, fromSequence);
    }

    /**
     * Reads up to the first invalid record, for a journal that a power cut may have left with a torn write. The caller detects
     * lost data by checking that every acknowledged frame is in the result.
     */
    public static JournalFrames readValidPrefix(final Path directory, final long fromSequence) throws IOException
    {
        final JournalFrames frames = new JournalFrames();
        frames.mayBeTorn = true;

        return collect(frames, directory, fromSequence);
    }

    private static JournalFrames collect(final JournalFrames frames, final Path directory, final long fromSequence)
        throws IOException
    {
        frames.read(directory, fromSequence, (frame, buffer, bytesOffset) ->
            frames.markets.computeIfAbsent(frame.marketId(), (id) -> new ArrayList<>()).add(frame));

        return frames;
    }

    /** Passes each frame of a journal to a handler without retaining it, so the journal may be larger than the heap. */
    public static void read(final Path directory, final Handler handler) throws IOException
    {
        new JournalFrames().read(directory, 0, handler);
    }

    /** Like {@link #read(Path, Handler)}, from a journal sequence on. */
    public static void readFrom(final Path directory, final long fromSequence, final Handler handler) throws IOException
    {
        new JournalFrames().read(directory, fromSequence, handler);
    }

    private void read(final Path directory, final long fromSequence, final Handler handler) throws IOException
    {
        final JournalFiles files = JournalFiles.open(directory);
        final long firstSequence = Math.max(files.firstSequence(), fromSequence);
        nextSequence = firstSequence;
        poll(files, firstSequence, this::onControlEntry);
        poll(files, firstSequence, (sequence, buffer, offset, length) ->
        {
            if (sequence < nextSequence && Entry.WAL_FRAME == Entry.templateId(buffer, offset) &&
                isAlive(sequence, Entry.marketId(buffer, offset), Entry.position(buffer, offset)))
            {
                handler.onFrame(frame(buffer, offset, length), buffer, offset + Entry.FRAME_BYTES_OFFSET);
            }

            // Stop where the first pass ended: later entries could be superseded without that pass having seen it.
            return sequence < nextSequence;
        });
    }

    private void poll(final JournalFiles files, final long fromSequence, final EntryHandler handler)
        throws IOException
    {
        try (JournalReader reader = files.newReader(fromSequence))
        {
            while (reader.poll(handler, POLL_LIMIT) > 0)
            {
                // Poll until the end of the journal.
            }
        }
        catch (final CorruptJournalException ex)
        {
            if (!mayBeTorn)
            {
                throw ex;
            }
        }
    }

    /** Returns the journal sequence after the last entry that was read. */
    public long nextSequence()
    {
        return nextSequence;
    }

    /** Returns the live frames by market id. */
    public Map<Long, List<Frame>> markets()
    {
        return markets;
    }

    /** Returns the epochs that started with W=1, including superseded ones. */
    public Set<Long> degradedEpochs()
    {
        return degradedEpochs;
    }

    private boolean onControlEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        nextSequence = sequence + 1;
        if (Entry.SUPERSEDED == Entry.templateId(buffer, offset))
        {
            tails.add(new Tail(Entry.marketId(buffer, offset), Entry.position(buffer, offset), sequence));
        }
        else if (Entry.EPOCH_START == Entry.templateId(buffer, offset) &&
            1 == epochStart.wrapAndApplyHeader(buffer, offset, header).w())
        {
            degradedEpochs.add(epochStart.epoch());
        }

        return true;
    }

    private boolean isAlive(final long sequence, final long marketId, final long position)
    {
        for (final Tail tail : tails)
        {
            if (tail.bySequence > sequence && tail.marketId == marketId && tail.firstPosition <= position)
            {
                return false;
            }
        }

        return true;
    }

    private Frame frame(final DirectBuffer buffer, final int offset, final int length)
    {
        final int bytes = offset + Entry.FRAME_BYTES_OFFSET;
        final int bytesLength = length - Entry.FRAME_BYTES_OFFSET;

        return new Frame(
            Entry.marketId(buffer, offset),
            Entry.position(buffer, offset),
            Entry.txid(buffer, offset),
            Entry.epoch(buffer, offset),
            Entry.hlc(buffer, offset),
            Entry.firstWord(buffer, offset),
            Entry.secondWord(buffer, offset),
            bytesLength < OrderEvent.LENGTH ? -1 : event.wrap(buffer, bytes).number(),
            crc.compute(buffer, bytes, bytesLength),
            crc.compute(buffer, offset, length));
    }
}
