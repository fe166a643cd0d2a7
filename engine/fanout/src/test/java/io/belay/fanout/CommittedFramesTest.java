package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.belay.journal.tools.WalEntries;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CommittedFramesTest
{
    private static final String BTC = "BTC-USD";
    private static final String ETH = "ETH-USD";

    private final WalEntries btc = new WalEntries(BTC);
    private final WalEntries eth = new WalEntries(ETH);
    private final FakeLog log = new FakeLog();
    private final CommittedFrames frames = new CommittedFrames();
    private final List<String> read = new ArrayList<>();

    @BeforeEach
    void follow()
    {
        frames.add(BTC, ReadPosition.BEGINNING);
        frames.add(ETH, ReadPosition.BEGINNING);
        frames.follow(log);
        log.add(btc.epochStart(1));
        log.add(eth.epochStart(1));
    }

    private int poll(final int limit)
    {
        return frames.poll((frame) -> read.add(frame.market() + " " + frame.txid()), limit);
    }

    private void commit(final WalEntries market)
    {
        log.committed.put(market.marketId(), market.position());
    }

    @Test
    void shouldNotBlockOnMarketAwaitingCommit()
    {
        log.add(btc.frame("waits"));
        log.add(eth.frame("a"));
        commit(eth);
        poll(10);
        assertEquals(List.of("ETH-USD 1"), read);
        assertTrue(frames.isWaiting());

        commit(btc);
        poll(10);
        assertEquals(List.of("ETH-USD 1", "BTC-USD 1"), read);
        assertFalse(frames.isWaiting());
    }

    @Test
    void shouldStopReadingAtTheByteLimitAndContinueInTheNextPoll()
    {
        frames.limitReads(1_000);
        for (int i = 0; i < 10; i++)
        {
            log.add(btc.frame("b".repeat(1_000)));
        }

        commit(btc);
        poll(100);
        assertTrue(log.nextSequence() <= 5, () -> "the next entry is " + log.nextSequence());

        for (int i = 0; i < 10; i++)
        {
            poll(100);
        }

        assertEquals(10, read.size());
    }

    @Test
    void shouldReadNoFurtherWhileTheHandlerKeepsThrowing()
    {
        final FrameHandler failing = (frame) ->
        {
            throw new IllegalStateException("the database is down");
        };
        for (int i = 0; i < 100; i++)
        {
            log.add(btc.frame("b"));
            commit(btc);
            assertThrows(IllegalStateException.class, () -> frames.poll(failing, 10));
        }

        assertTrue(log.nextSequence() <= 4, () -> "the next entry is " + log.nextSequence());
        poll(1_000);
        assertEquals(100, read.size());
    }

    @Test
    void shouldPollMarketsFairlyWithSmallLimit()
    {
        for (int i = 0; i < 3; i++)
        {
            log.add(btc.frame("b"));
            log.add(eth.frame("e"));
        }

        commit(btc);
        commit(eth);
        for (int i = 0; i < 12; i++)
        {
            poll(1);
        }

        assertEquals(List.of("BTC-USD 1", "ETH-USD 1", "BTC-USD 2", "ETH-USD 2", "BTC-USD 3", "ETH-USD 3"), read);
    }

    @Test
    void shouldTrustCommitMarkOnlyAfterReadingPrecedingEntries()
    {
        log.add(btc.frame("lost"));
        for (int i = 0; i < 10; i++)
        {
            log.add(eth.ceilingLease(i));
        }

        log.add(btc.supersede(1, 1, btc.epoch()));
        log.add(btc.epochStart(2));
        log.add(btc.frame("lives"));
        commit(btc);
        poll(1); // Reads up to the lost frame, but not the entry that supersedes it.

        assertEquals(List.of(), read);
        poll(10);
        assertEquals(List.of("BTC-USD 1"), read);
        assertEquals(btc.epoch(), frames.positions().get(BTC).epoch());
    }

    /** The node signals once per commit, and not for a concurrent append. */
    @Test
    void shouldNotLeaveACommittedFrameForTheNextPollWhenAnotherOneIsAppendedMeanwhile()
    {
        log.add(btc.frame("committed"));
        commit(btc);
        log.beforeCommitQuery(() -> log.add(btc.frame("waits")));
        poll(10);

        assertEquals(List.of("BTC-USD 1"), read);
    }

    /** A large journal would not fit into memory. */
    @Test
    void shouldNotReadAheadOfConsumer()
    {
        for (int i = 0; i < 10_000; i++)
        {
            log.add(btc.frame("b"));
        }

        commit(btc);
        for (int i = 1; i <= 1_000; i++)
        {
            assertEquals(5, poll(5));
            assertTrue(log.nextSequence() < 5L * i + 50, () -> log.nextSequence() + " entries for " + read.size());
        }
    }

    /** A few hundred frames of the maximum length would not fit into memory. */
    @Test
    void shouldBufferFewLargeFrames()
    {
        final int count = 100;
        for (int i = 0; i < count; i++)
        {
            log.add(btc.frame(new byte[256 << 10]));
        }

        commit(btc);
        assertTrue(poll(count) < count);
        while (poll(count) > 0)
        {
            Thread.onSpinWait();
        }

        assertEquals(count, read.size());
    }

    @Test
    void shouldKeepReadingWithoutLimit()
    {
        log.add(btc.frame("a"));
        commit(btc);
        poll(Integer.MAX_VALUE);

        assertEquals(List.of("BTC-USD 1"), read);
    }

    @Test
    void shouldContinueAtAnotherNodeAfterBackPressure()
    {
        log.add(btc.frame("a"));
        commit(btc);
        assertEquals(0, frames.poll(CommittedFrame::refuse, 10));
        assertEquals(0, frames.poll(CommittedFrame::refuse, 10));

        log.committed.clear();
        frames.follow(log.newReader());
        assertEquals(0, poll(10));
        commit(btc);
        assertEquals(1, poll(10));
        assertEquals(List.of("BTC-USD 1"), read);
    }

    @Test
    void shouldKeepPositionWhenHandlerThrows()
    {
        log.add(btc.frame("a"));
        commit(btc);
        assertThrows(IllegalStateException.class, () -> frames.poll((frame) ->
        {
            throw new IllegalStateException("planted");
        }, 10));
        assertEquals(0, frames.positions().get(BTC).txid());

        poll(10);
        assertEquals(List.of("BTC-USD 1"), read);
    }

    /** Each node's journal has its own sequences, and one node is behind the reader. */
    @Test
    void shouldFollowTheOwnerToANodeThatIsBehindAndBack()
    {
        final FakeLog other = new FakeLog();
        other.add(new WalEntries(BTC).epochStart(1));
        for (final String text : List.of("a", "b"))
        {
            log.add(btc.frame(text));
        }

        commit(btc);
        poll(10);
        frames.follow(other);
        assertEquals(0, poll(10));
        final WalEntries same = new WalEntries(BTC);
        same.epochStart(1);
        for (final String text : List.of("a", "b", "c"))
        {
            other.add(same.frame(text));
        }

        other.committed.put(same.marketId(), same.position());
        poll(10);
        log.add(btc.frame("c"));
        log.add(btc.frame("d"));
        commit(btc);
        frames.follow(log.newReader());
        poll(10);

        assertEquals(List.of("BTC-USD 1", "BTC-USD 2", "BTC-USD 3", "BTC-USD 4"), read);
    }
}
