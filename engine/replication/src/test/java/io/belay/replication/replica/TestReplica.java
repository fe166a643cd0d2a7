package io.belay.replication.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.MemoryJournal;
import io.belay.replication.FrameSink;
import io.belay.replication.JournalFrameSink;
import io.belay.replication.TestCluster;
import io.belay.replication.TestEntries;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.wal.Claim;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The replica of one market. The test acts as its owner. */
public final class TestReplica
{
    public static final long MARKET = 77;
    public static final long SOURCE = 10;
    public static final long OTHER_SOURCE = 11;
    public static final long SESSION = 100;
    public static final long OTHER_SESSION = 101;
    public static final long OWNER_INSTANCE = 1000;
    public static final long OTHER_OWNER_INSTANCE = 1001;
    public static final long FIRST_EPOCH = Epoch.next(Epoch.NONE, TestCluster.ALPHA);
    public static final long SECOND_EPOCH = Epoch.next(FIRST_EPOCH, TestCluster.ALPHA);
    public static final long THIRD_EPOCH = Epoch.next(SECOND_EPOCH, TestCluster.ALPHA);

    public final TestEntries entries = new TestEntries(MARKET);
    public final List<Throwable> errors = new ArrayList<>();
    public final RecordedOutput recordedOutput = new RecordedOutput();
    public MemoryJournal journal;
    public ThrowingSink sink;
    public ReplicaCore core;
    public ReplicaMarket market;

    public TestReplica()
    {
        start(new MemoryJournal(202));
    }

    /** Starts or restarts the replica on a journal. */
    public void start(final MemoryJournal opened)
    {
        journal = opened;
        sink = new ThrowingSink(new JournalFrameSink(opened));
        core = new ReplicaCore(TestCluster.BETA, sink, new SharedMarketStates(), recordedOutput, errors::add);
        market = core.add(MARKET, "BTC-USD", TestCluster.ALPHA);
    }

    public void open(final long source, final long session, final long epoch, final long instance)
    {
        core.onMarketOpen(new MarketOpenRequest(
            source, session, MARKET, epoch, instance, TestCluster.ALPHA, Claim.OWNS, 0, 0, new EpochChain()));
    }

    public void openMatched(final long epoch)
    {
        open(SOURCE, SESSION, epoch, OWNER_INSTANCE);
        core.onMatch(SOURCE, SESSION, MARKET, 0, 0);
    }

    /** Starts and establishes the first epoch at positions 1 and 2, and then delivers frames. */
    public void openLiveWithFrames(final int count)
    {
        openMatched(FIRST_EPOCH);
        receive(entries.start(FIRST_EPOCH, 1, 1));
        receive(entries.established(FIRST_EPOCH, 2, 0));
        for (int i = 1; i <= count; i++)
        {
            receive(entries.frame(FIRST_EPOCH, 2 + i, i));
        }

        endPoll();
        assertTrue(errors.isEmpty(), errors::toString);
    }

    /** Opens a second session, from an owner whose chain contains the first epoch. */
    public void openAgain(final long epoch)
    {
        final EpochChain chain = new EpochChain();
        chain.add(FIRST_EPOCH, 1, 1, 101, 202);
        core.onMarketOpen(new MarketOpenRequest(
            SOURCE, OTHER_SESSION, MARKET, epoch, OWNER_INSTANCE, TestCluster.ALPHA, Claim.OWNS, 0, 0, chain));
        assertEquals(ReplicaState.OPENED, market.state());
    }

    public void receive(final UnsafeBuffer entry)
    {
        core.onEntry(SOURCE, entry, 0, entry.capacity());
    }

    public void endPoll()
    {
        core.endOfPoll();
        core.flush();
    }

    /** Records what the replica sends. */
    public static final class RecordedOutput implements ReplicaOutput
    {
        final List<String> acks = new ArrayList<>();
        final List<String> refusals = new ArrayList<>();
        final List<String> tail = new ArrayList<>();
        boolean isBlocked;

        @Override
        public void enableAckBatching(final int ownerNodeId, final long ownerInstance)
        {
            // Acknowledgements are recorded immediately.
        }

        @Override
        public boolean ack(final ReplicaMarket market, final long journalId)
        {
            if (!isBlocked)
            {
                acks.add("ack " + market.ackCode + " " + market.sharedState.durablePosition());
            }

            return !isBlocked;
        }

        @Override
        public void earlyAck(final ReplicaMarket market, final long journalId)
        {
            acks.add("held " + market.history.lastPosition());
        }

        @Override
        public void endOfAcks(final Consumer<ReplicaMarket> unsent)
        {
            // Acknowledgements are recorded immediately.
        }

        @Override
        public boolean status(
            final ReplicaMarket market, final StateReason reason, final ResponseCode code, final FrameSink sink)
        {
            return !isBlocked;
        }

        @Override
        public boolean reject(
            final ReplicaResponse replicaResponse, final long fenceEpoch, final int entryLengthMax, final MarketHistory history)
        {
            refusals.add("refuse " + replicaResponse.code() + " " + replicaResponse.reason() + " " + replicaResponse.session());

            return true;
        }

        @Override
        public boolean entry(final int ownerNodeId, final DirectBuffer buffer, final int offset, final int length)
        {
            if (!isBlocked)
            {
                tail.add(Epoch.toString(Entry.epoch(buffer, offset)) + "@" + Entry.position(buffer, offset));
            }

            return !isBlocked;
        }

        @Override
        public void readLeaseGrant(final ReplicaMarket market, final long journalId, final long sendTimeNs, final long sendTimeMs)
        {
            acks.add("lease " + sendTimeNs);
        }

        @Override
        public boolean heartbeat(final int ownerNodeId, final long journalId, final long ownerInstance, final boolean features)
        {
            return true;
        }
    }
}
