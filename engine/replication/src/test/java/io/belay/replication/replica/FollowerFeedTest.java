package io.belay.replication.replica;

import static io.belay.replication.TestCluster.ALPHA;
import static io.belay.replication.TestCluster.BETA;
import static io.belay.replication.replica.TestReplica.FIRST_EPOCH;
import static io.belay.replication.replica.TestReplica.MARKET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.belay.journal.EpochChain;
import io.belay.journal.JournalReader;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.replication.FrameSink;
import io.belay.replication.TestEntries;
import io.belay.replication.internal.follower.FollowerClient;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.replication.internal.follower.FollowerTiming;
import io.belay.replication.internal.followerfeed.FollowerFeedAgent;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.repair.FollowerState;
import io.belay.sbe.wal.Claim;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.wire.FuzzRun;
import io.belay.wire.MessageCorruptor;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An owner's feed and a follower, without the other agents. */
class FollowerFeedTest
{
    private static final long STEP_NS = 25_000_000L;
    private static final FollowerTiming TIMING = new FollowerTiming(4 * STEP_NS, 80 * STEP_NS, 20 * STEP_NS);
    private static final int ROUNDS_MAX = 20;
    private static final int CYCLES = 500;
    /** The stream buffers as many entries as a slow follower reads in several timeouts. */
    private static final int LONG_BUFFER_LENGTH = 2 << 20;

    private final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();

    @Test
    void shouldNotAllocateInTheSteadyState()
    {
        final Feed feed = new Feed();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS_MAX && least > 0; round++) // The first rounds subscribe and grow the buffers.
        {
            long bytes = 0;
            for (int i = 0; i < CYCLES; i++)
            {
                feed.commit();
                feed.append(3); // These wait in memory for their commit.
                final long before = threads.getCurrentThreadAllocatedBytes();
                feed.step();
                bytes += threads.getCurrentThreadAllocatedBytes() - before;
            }

            least = Math.min(least, bytes);
        }

        assertEquals(0, least, "bytes in " + CYCLES + " duty cycles");
        assertEquals(feed.owner.market.history.lastTxid() - 3, feed.follower.sharedState.watermarks().committedTxid());
        assertEquals(List.of(), feed.errors);
    }

    /** The situation of apache/pulsar#14861: the follower sends its status, but receives nothing. */
    @Test
    void shouldNotBufferForAFollowerThatDoesNotReceive()
    {
        final Feed feed = new Feed();
        feed.catchUp();
        feed.append(40_000);
        feed.commit();

        feed.isReceiving = false;
        final long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < CYCLES; i++)
        {
            feed.step();
        }

        final long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(bytes < 512 << 10, () -> bytes + " bytes for a backlog of over 3 MB");

        feed.isReceiving = true;
        feed.catchUp();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotDelayACurrentMarketForTheCatchUpOfAnother(final boolean subscribesLater)
    {
        final Feed feed = new Feed();
        feed.append(60_000);
        feed.commit();
        feed.pass(subscribesLater ? 4 : 0);

        final ReplicaMarket current = feed.addMarketWithOneFrame();
        feed.pass(8);

        assertEquals(1, current.committedTxid());
        assertTrue(feed.follower.committedTxid() < 60_000, "the other market is still catching up");
        feed.catchUp();
        assertEquals(List.of(), feed.errors);
    }

    /** The follower reads one message per interval. The longer interval exceeds the timeout, as on a starved machine. */
    @ParameterizedTest
    @ValueSource(ints = {10, 90})
    void shouldKeepTheSubscriptionsWhileResponsesWaitBehindEntries(final int stepsPerMessage)
    {
        final Feed feed = new Feed(LONG_BUFFER_LENGTH);
        final ReplicaMarket idle = feed.addMarketWithOneFrame();
        feed.pass(20);
        feed.append(60_000);
        feed.commit();
        feed.messagesPerStep = 1;
        feed.stepAfterPause(10); // Reads the response that precedes the entries, if there is one.

        int withoutEntries = 0;
        for (int i = 0; feed.follower.committedTxid() < 60_000; i++)
        {
            final long txid = feed.follower.committedTxid();
            feed.stepAfterPause(stepsPerMessage);

            assertEquals(FollowerState.FOLLOWING, stateOf(feed.follower));
            assertEquals(FollowerState.FOLLOWING, stateOf(idle));
            withoutEntries += feed.follower.committedTxid() > txid ? 0 : 1;
            assertTrue(withoutEntries <= i / 2, "entries were discarded or repeated; every other message may be a response");
        }
    }

    @Test
    void shouldKeepTheSubscriptionButNotTheLagWhileALongMessageArrives()
    {
        final Feed feed = new Feed();
        feed.catchUp();
        feed.isReceiving = false;
        for (int i = 0; i < CYCLES; i++)
        {
            feed.fragmentCount++;
            feed.step();
        }

        assertEquals(FollowerState.FOLLOWING, stateOf(feed.follower));
        assertTrue(feed.follower.sharedState.followerProgress().isResponseOutdated());
    }

    @Test
    void shouldNoticeThatTheOwnerFallsSilentDuringACatchUp()
    {
        final Feed feed = new Feed(LONG_BUFFER_LENGTH);
        feed.append(60_000);
        feed.commit();
        feed.messagesPerStep = 1;
        feed.pass(50);
        assertEquals(FollowerState.FOLLOWING, stateOf(feed.follower));

        feed.isReceiving = false;
        feed.pass(80 + 2 * 4); // The timeout, and two status intervals.

        assertEquals(FollowerState.WAITING, stateOf(feed.follower));
    }

    @Test
    void shouldNoticeThatTheOwnerHasLostOneMarketWhileItSendsAnother()
    {
        final Feed feed = new Feed();
        final ReplicaMarket lost = feed.addMarketWithOneFrame();
        feed.pass(20);
        assertEquals(FollowerState.FOLLOWING, stateOf(lost));

        feed.agent.setFollowers(lost.marketId, lost.sharedState, List.of());
        for (int i = 0; i < 85; i++)
        {
            feed.append(1);
            feed.commit();
            feed.step();
        }

        assertEquals(FollowerState.WAITING, stateOf(lost));
        assertEquals(FollowerState.FOLLOWING, stateOf(feed.follower));
    }

    /** The owner sends a short message for each commit, and the follower's duty cycle includes an fsync. */
    @Test
    void shouldKeepUpWithManyCommitsPerFsync()
    {
        final Feed feed = new Feed(LONG_BUFFER_LENGTH);
        feed.catchUp();
        for (int cycle = 0; cycle < 20; cycle++)
        {
            for (int i = 0; i < 50; i++)
            {
                feed.append(1);
                feed.commit();
                feed.agent.doWork();
            }

            feed.step();
        }

        assertEquals(feed.owner.market.history.lastTxid(), feed.follower.committedTxid());
    }

    private static FollowerState stateOf(final ReplicaMarket market)
    {
        return market.sharedState.followerProgress().state();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountTheLagAtANewOwnerFromTheFirstMissingEntry(final boolean isFollowerDown)
    {
        final Feed feed = new Feed();
        feed.catchUp();
        feed.pass(10);
        feed.owner.market.sharedState.new OwnerAgentWriter().setOwned(false);
        feed.isRunning = !isFollowerDown;
        feed.isReceiving = false;
        feed.pass(1_000);

        feed.append(1);
        feed.pass(100);
        feed.owner.market.sharedState.new OwnerAgentWriter().setOwned(true);
        feed.commit();
        feed.pass(100);

        final long steps = feed.report.lagNs(feed.owner.market.history.lastPosition(), feed.nowNs) / STEP_NS;
        assertTrue(steps >= 200 && steps <= 208, () -> steps + " steps");
    }

    @Test
    void shouldSurviveArbitraryStatusMessages()
    {
        FuzzRun.of("any damage to a follower's status", 100, (random) ->
        {
            final Feed feed = fuzz("status", random);
            feed.catchUp();

            return !feed.errors.isEmpty();
        });
    }

    /** A response is trusted like any message of an owner, so a wrong epoch may keep the follower from continuing. */
    @Test
    void shouldSurviveArbitraryResponsesAndEntries()
    {
        FuzzRun.of("any damage to an owner's feed", 100, (random) ->
        {
            final Feed feed = fuzz("entries", random);
            assertTrue(feed.follower.history.lastTxid() <= feed.owner.market.history.lastTxid());

            return !feed.errors.isEmpty();
        });
    }

    /** Adds corrupted copies of a stream's messages to it. No duty cycle may throw, because that would stop the node. */
    private static Feed fuzz(final String channel, final Random random)
    {
        final Feed feed = new Feed();
        final MessageCorruptor damage = new MessageCorruptor(random);
        final OutboundStream stream = "status".equals(channel) ? feed.status : feed.entries;
        final InboundStream tap = feed.streams.inbound(channel, 1, SourceListener.NONE);
        final List<byte[]> seen = new ArrayList<>();
        for (int i = 0; i < 200; i++)
        {
            feed.append(random.nextInt(3));
            feed.commit();
            feed.step();
            tap.poll((buffer, offset, length, sourceId) ->
            {
                final byte[] message = new byte[length];
                buffer.getBytes(offset, message);

                return seen.add(message);
            }, Integer.MAX_VALUE);

            final byte[] message = seen.isEmpty() ? damage.anySample() :
                damage.of(seen.get(seen.size() - 1 - random.nextInt(Math.min(4, seen.size()))));
            if (message.length > 0 && message.length <= stream.messageLengthMax())
            {
                stream.offer(new UnsafeBuffer(message), 0, message.length);
                tap.poll((buffer, offset, length, sourceId) -> true, Integer.MAX_VALUE);
            }
        }

        tap.close();

        return feed;
    }

    private static final class Feed
    {
        final MemoryStreams streams;
        final List<Throwable> errors = new ArrayList<>();
        final TestReplica owner = new TestReplica();
        final OutboundStream status;
        final OutboundStream entries;
        final ReplicaCore core =
            new ReplicaCore(BETA, new HistorySink(), new SharedMarketStates(), new TestReplica.RecordedOutput(), errors::add);
        final ReplicaMarket follower = core.add(MARKET, "BTC-USD", ALPHA);
        final FollowerReport report = new FollowerReport(BETA, TIMING, 0);
        final FollowerFeedAgent agent;
        final FollowerClient client;
        final InboundStream received;
        boolean isRunning = true;
        boolean isReceiving = true;
        int messagesPerStep = Integer.MAX_VALUE;
        int receivedInStep;
        long fragmentCount;
        long nowNs;

        Feed()
        {
            this(MemoryStreams.BUFFER_LENGTH_DEFAULT);
        }

        Feed(final int bufferLength)
        {
            streams = new MemoryStreams(bufferLength, MemoryStreams.CLAIM_LENGTH_MAX_DEFAULT);
            status = streams.outbound("status", 1);
            entries = streams.outbound("entries", 1);
            received = streams.inbound("entries", 1, SourceListener.NONE);
            owner.openLiveWithFrames(2);
            owner.market.sharedState.new OwnerAgentWriter().setOwned(true);
            commit();

            agent = new FollowerFeedAgent(
                ALPHA, owner.journal, TIMING, streams.inbound("status", 1, SourceListener.NONE), () -> nowNs, errors::add);
            agent.addPeer(BETA, entries);
            agent.setFollowers(MARKET, owner.market.sharedState, List.of(report));

            client = new FollowerClient(BETA, TIMING, new PausableStream(), () -> nowNs, errors::add);
            client.addPeer(status);
            client.addMarket(MARKET, core.enableFollowing(MARKET, TIMING, () -> true, 1));
        }

        /** Returns the follower's side of a second market, whose entries are the last ones in the owner's journal. */
        ReplicaMarket addMarketWithOneFrame()
        {
            final long marketId = MARKET + 1;
            final TestEntries log = new TestEntries(marketId);
            final ReplicaMarket owned = owner.core.add(marketId, "ETH-USD", ALPHA);
            owner.core.onMarketOpen(new MarketOpenRequest(TestReplica.SOURCE, TestReplica.OTHER_SESSION, marketId, FIRST_EPOCH,
                TestReplica.OWNER_INSTANCE, ALPHA, Claim.OWNS, 0, 0, new EpochChain()));
            owner.core.onMatch(TestReplica.SOURCE, TestReplica.OTHER_SESSION, marketId, 0, 0);
            owner.receive(log.start(FIRST_EPOCH, 1, 1));
            owner.receive(log.established(FIRST_EPOCH, 2, 0));
            owner.receive(log.frame(FIRST_EPOCH, 3, 1));
            owner.endPoll();
            owner.journal.seal();
            owned.sharedState.new OwnerAgentWriter().setOwned(true);
            owned.sharedState.watermarks().commit(3);
            agent.setFollowers(marketId, owned.sharedState, List.of(new FollowerReport(BETA, TIMING, nowNs)));
            final ReplicaMarket followed = core.add(marketId, "ETH-USD", ALPHA);
            client.addMarket(marketId, core.enableFollowing(marketId, TIMING, () -> true, 1));

            return followed;
        }

        void append(final int count)
        {
            final MarketHistory history = owner.market.history;
            for (int i = 0; i < count; i++)
            {
                owner.receive(owner.entries.frame(FIRST_EPOCH, history.lastPosition() + 1, history.lastTxid() + 1));
            }

            owner.endPoll();
        }

        void commit()
        {
            owner.market.sharedState.watermarks().commit(owner.market.history.lastPosition());
        }

        void step()
        {
            nowNs += STEP_NS;
            receivedInStep = 0;
            agent.doWork();
            if (isRunning)
            {
                client.doWork();
                core.endOfPoll();
            }
        }

        /** Runs the follower once, after the owner alone has run for some steps. */
        void stepAfterPause(final int steps)
        {
            isRunning = false;
            pass(steps - 1);
            isRunning = true;
            step();
        }

        void pass(final int steps)
        {
            for (int i = 0; i < steps; i++)
            {
                step();
            }
        }

        void catchUp()
        {
            for (int i = 0; i < 1_000 && follower.committedTxid() < owner.market.history.lastTxid(); i++)
            {
                step();
            }

            assertEquals(owner.market.history.lastTxid(), follower.committedTxid(), errors::toString);
        }

        private final class PausableStream implements InboundStream
        {
            @Override
            public int poll(final MessageHandler handler, final int countLimit)
            {
                final int limit = isReceiving ? Math.min(countLimit, messagesPerStep - receivedInStep) : 0;
                final int count = 0 == limit ? 0 : received.poll(handler, limit);
                receivedInStep += count;

                return count;
            }

            @Override
            public long fragmentCount(final int sourceId)
            {
                return sourceId == entries.sourceId() ? fragmentCount : 0;
            }

            @Override
            public int sourceCount()
            {
                return received.sourceCount();
            }

            @Override
            public void close()
            {
                received.close();
            }
        }
    }

    /** Keeps only the history, and so allocates nothing for an entry. */
    private static final class HistorySink implements FrameSink
    {
        private final Markets markets = new Markets();

        @Override
        public long journalId()
        {
            return 303;
        }

        @Override
        public MarketHistory history(final long marketId)
        {
            return markets.getOrCreate(marketId);
        }

        @Override
        public void apply(final DirectBuffer buffer, final int offset, final int length)
        {
            markets.onEntry(buffer, offset);
        }

        @Override
        public void sync()
        {
            // Nothing is stored.
        }

        @Override
        public JournalReader newReader(final long marketId, final long fromPosition)
        {
            throw new UnsupportedOperationException("nothing is stored");
        }

        @Override
        public int entryLengthMax()
        {
            return 1 << 20;
        }

        @Override
        public boolean isFailed()
        {
            return false;
        }
    }
}
