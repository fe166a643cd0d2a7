package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class MemoryJournalTest extends JournalContractTest
{
    private final MemoryJournal memory = new MemoryJournal(42);
    private final Frames frames = new Frames();

    @Override
    Journal openJournal()
    {
        return memory;
    }

    @Override
    void refuseSync()
    {
        memory.refuseSync();
    }

    @Test
    void shouldRefuseEntryWhileFullAndAcceptItLater()
    {
        memory.full(true);
        assertThrows(JournalFullException.class, () -> memory.append(frames.buffer(), 0, frames.frame(1, 1)));
        memory.full(false);

        assertEquals(1, memory.append(frames.buffer(), 0, frames.frame(1, 1)));
    }

    @Test
    void shouldNotAddAMarketWhenAskedForItsFirstEntry()
    {
        memory.append(frames.buffer(), 0, frames.frame(1, 1));
        memory.append(frames.buffer(), 0, frames.frame(2, 1));
        memory.retireBefore(2);
        final long unknown = Frames.MARKET + 1;

        assertEquals(1, memory.firstTxid(unknown));
        assertEquals(1, memory.firstPosition(unknown));
        assertNull(memory.markets().get(unknown));
    }

    @Test
    void shouldRefuseSequenceDeletedByRetention()
    {
        memory.append(frames.buffer(), 0, frames.frame(1, 1));
        memory.append(frames.buffer(), 0, frames.frame(2, 1));
        memory.retireBefore(2);

        assertThrows(EntryRetiredException.class, () -> memory.newReader(1));
    }

    @Test
    void shouldLocateEntriesAfterSealing()
    {
        memory.append(frames.buffer(), 0, frames.epochStart(Frames.MARKET, 1L << 16, 1, 1));
        memory.append(frames.buffer(), 0, frames.frame(Frames.MARKET, 2, 1, 1));
        memory.append(frames.buffer(), 0, frames.frame(Frames.MARKET, 3, 2, 1));
        memory.append(frames.buffer(), 0, frames.superseded(Frames.MARKET, 3, 2));
        memory.append(frames.buffer(), 0, frames.frame(Frames.MARKET, 3, 2, 1));
        memory.sync();
        assertEquals(1, memory.sequenceNotAfter(Frames.MARKET, 3));
        memory.seal();
        assertEquals(2, memory.sequenceNotAfter(Frames.MARKET, 2));
        assertEquals(5, memory.sequenceNotAfter(Frames.MARKET, 3), "the one before is dead");

        memory.retireBefore(2);
        assertEquals(1, memory.firstTxid(Frames.MARKET));
        assertEquals(2, memory.firstPosition(Frames.MARKET));
        memory.retireBefore(5);
        assertEquals(2, memory.firstTxid(Frames.MARKET));

        final MemoryJournal rest = memory.cutBehind(4);
        assertEquals(42, rest.journalId());
        assertEquals(5, rest.firstSequence());
        assertEquals(1, rest.markets().get(Frames.MARKET).lastTxid());
    }

    @Test
    void shouldLoseOnlyUnsyncedEntries()
    {
        memory.append(frames.buffer(), 0, frames.frame(1, 1));
        memory.sync();
        memory.append(frames.buffer(), 0, frames.frame(2, 1));
        memory.loseUnsynced();

        assertEquals(1, memory.appendedSequence());
        assertEquals(1, memory.markets().get(Frames.MARKET).lastTxid());
        assertEquals(2, memory.append(frames.buffer(), 0, frames.frame(2, 1)));
    }
}
