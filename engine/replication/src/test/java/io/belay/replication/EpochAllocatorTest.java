package io.belay.replication;

import static io.belay.replication.replica.TestReplica.FIRST_EPOCH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.belay.journal.EpochAllocator;
import io.belay.journal.MemoryJournal;
import io.belay.sbe.wal.MarketOpenDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** How an owner chooses the next epoch, so that no epoch is used twice. */
class EpochAllocatorTest
{
    @Test
    void shouldProposeAnEpochAboveTheFenceThatRefusedTheFirst()
    {
        final TestCluster cluster = new TestCluster(2);
        final TestEntries entries = new TestEntries(cluster.market.marketId());
        store(cluster.betaJournal, entries.start(ownEpoch(9), 1, 1));
        store(cluster.betaJournal, entries.superseded(ownEpoch(9), 1, 1));
        cluster.startAlpha();
        cluster.startBeta();
        final Pipe.Receiver receiver = cluster.wal.listen(null);
        cluster.runUntilLive();

        final List<String> proposed = receiver.takeAll().stream()
            .map(UnsafeBuffer::new)
            .filter((message) -> MarketOpenDecoder.TEMPLATE_ID == Entry.templateId(message, 0))
            .map((message) -> new MarketOpenDecoder().wrapAndApplyHeader(message, 0, new MessageHeaderDecoder()))
            .map((open) -> Epoch.toString(open.epoch()))
            .distinct()
            .toList();
        assertEquals(List.of("1.1", "10.1"), proposed);
    }

    @Test
    void shouldProposeEpochAboveSupersededEpochInLocalJournal()
    {
        final TestCluster cluster = new TestCluster(2);
        final TestEntries entries = new TestEntries(cluster.market.marketId());
        store(cluster.alphaJournal, entries.start(FIRST_EPOCH, 1, 1));
        store(cluster.alphaJournal, entries.established(FIRST_EPOCH, 2, 0));
        store(cluster.alphaJournal, entries.start(ownEpoch(7), 3, 1));
        store(cluster.alphaJournal, entries.superseded(ownEpoch(7), 3, 1));
        cluster.startAlpha();

        assertEquals("8.1", Epoch.toString(cluster.view.epoch()), "7.1 may stand elsewhere, with other entries");
    }

    @Test
    void shouldIgnoreInvalidEpoch()
    {
        final EpochAllocator numbers = new EpochAllocator(TestCluster.ALPHA, FIRST_EPOCH, 7);
        numbers.observe(Long.MAX_VALUE);
        numbers.observe(-1);
        numbers.next();

        assertEquals("3.1", Epoch.toString(numbers.current()));
    }

    /** A node that loses its disk twice, or is restored from an old copy, starts from the same epoch again. */
    @Test
    void shouldNotReuseEpochsLostFromDiskBeforeRestart()
    {
        final Set<Long> made = new HashSet<>();
        for (long life = 1; life <= 20; life++)
        {
            final EpochAllocator alone = new EpochAllocator(TestCluster.ALPHA, FIRST_EPOCH, life);
            alone.skipAhead();
            alone.next();
            assertTrue(made.add(alone.current()));
            final EpochAllocator forced = new EpochAllocator(TestCluster.ALPHA, FIRST_EPOCH, life);
            forced.skipFarAhead();
            forced.next();
            assertTrue(made.add(forced.current()));
            assertTrue(forced.current() > alone.current());
        }
    }

    private static void store(final MemoryJournal journal, final UnsafeBuffer entry)
    {
        journal.append(entry, 0, entry.capacity());
        journal.sync();
    }

    private static long ownEpoch(final long counter)
    {
        return counter << 16 | TestCluster.ALPHA;
    }
}
