package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;

import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Covers what the simulator does not: snapshots and pruning, with two writers that die and an unreliable object store. */
class TwoWritersTest extends ColdRig
{
    private static final long FIRST_SEED = Long.getLong("belay.test.seed", 1);
    private static final int SEED_COUNT = Integer.getInteger("belay.test.seeds", 20);

    private final ColdMarketWriter[] writers = new ColdMarketWriter[2];
    private long storedTo;

    static LongStream seeds()
    {
        return LongStream.range(FIRST_SEED, FIRST_SEED + SEED_COUNT);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldAlwaysRestoreAllStoredEntries(final long seed) throws IOException
    {
        final Random random = new Random(seed);
        config = new ColdConfig(16, 1_000, PARTIAL_INTERVAL_NS, 1 + random.nextInt(2), 0);
        final MarketHistoryFixture node = MarketHistoryFixture.of(3);
        store.failWhen(() -> 0 == random.nextInt(15));
        for (int i = 0; i < 200; i++)
        {
            final int any = random.nextInt(writers.length);
            switch (random.nextInt(20))
            {
                case 0 -> writers[any] = null;
                case 1 -> store.freezeListings(random.nextBoolean());
                case 2 -> node.to(node.last() + 1).snapshot();
                case 3 -> node.handOver(1 + any);
                case 4, 5, 6, 7 -> node.to(node.last() + random.nextInt(8));
                default -> work(any, node, random);
            }
        }

        store.failWhen(() -> false);
        store.freezeListings(false);
        write(node);
        storedTo = node.last();
        assertKept(node);
    }

    /** A standby and a follower have the same delay, so they prune at the same moment. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldListAgainWhenAnotherWriterPrunesFirst(final boolean isPlainStream) throws IOException
    {
        config = isPlainStream ?
            new ColdConfig(16, 1 << 20, PARTIAL_INTERVAL_NS, 1, 30_000, Set.of(MarketHistoryFixture.MARKET)) :
            new ColdConfig(16, 1 << 20, PARTIAL_INTERVAL_NS, 1, 0);
        final MarketHistoryFixture node = MarketHistoryFixture.of(70).snapshot();
        final ColdMarketWriter first = flush(resume(node), node);
        final ColdMarketWriter second = flush(resume(node), node);
        node.to(140).snapshot();

        store.beforeNextRead(() -> assertDoesNotThrow(() -> flush(first, node)));
        runSeconds(121, null, feed(second, node));

        assertEquals(List.of(node.last(), node.last()), List.of(first.storedPosition(), second.storedPosition()));
        assertKept(node);
    }

    @Test
    void shouldResumeWhileAnotherWriterMerges() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(4);
        final ColdMarketWriter first = flush(resume(node), node);
        node.to(12);

        store.beforeNextRead(() -> assertDoesNotThrow(() -> flush(first, node)));

        assertEquals(12, resume(node).storedPosition());
    }

    @Test
    void shouldReportAMissingObjectThatStaysListed() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(4);
        write(node);
        store.freezeListings(true);
        store.objects.remove(object("1-4.rest"));

        assertThrows(NoSuchFileException.class, () -> resume(node));
    }

    private void work(final int which, final MarketHistoryFixture node, final Random random) throws IOException
    {
        nowNs += random.nextLong(PARTIAL_INTERVAL_NS / 2);
        try
        {
            writers[which] = null == writers[which] ? resume(node) : writers[which];
            final long position = writers[which].position().position();
            feed(writers[which], node.entries(position + 1, Math.min(node.last(), position + random.nextInt(20))))
                .doWork(nowNs, 0 == which);
            storedTo = Math.max(storedTo, writers[which].storedPosition());
        }
        catch (final IOException ex)
        {
            assertTrue(ex instanceof NoSuchFileException || ex.getMessage().endsWith("does not answer"), ex::toString);
        }

        if (storedTo > 0)
        {
            assertKept(node);
        }
    }

    private void assertKept(final MarketHistoryFixture node) throws IOException
    {
        final List<DirectBuffer> rebuilt = rebuilt(ALL);
        final long last = plan(ALL).end().lastPosition();

        assertTrue(last >= storedTo, this::stored);
        assertEquals(node.entries(last - rebuilt.size() + 1, last), rebuilt, this::stored);
    }
}
