package io.belay.replication.internal.repair;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

import io.belay.journal.MarketHistory;
import io.belay.journal.MemoryJournal;
import io.belay.journal.internal.MissingRange;
import io.belay.journal.internal.PendingRepair;
import io.belay.journal.internal.Verdict;
import io.belay.replication.Pipe;
import io.belay.replication.TestEntries;
import io.belay.replication.log.SharedMarketStates;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** A node fetches entries from a peer whose journal has an established epoch and five frames, at positions 3 to 7. */
class RepairAgentTest
{
    private static final long MARKET_ID = MarketId.of("BTC-USD");
    private static final long EPOCH = Epoch.next(Epoch.NONE, 1);
    private static final int SPARE_NODE_ID = 3;
    private static final long STEP_NS = 50_000_000;

    private final TestEntries entries = new TestEntries(MARKET_ID);
    private final MemoryJournal journal = new MemoryJournal(1);
    private final SharedMarketStates states = new SharedMarketStates();
    private final Pipe requests = new Pipe();
    private final Pipe responses = new Pipe();
    private final Pipe.Receiver sentRequests = requests.listen(null);
    private final Pipe.Receiver peerInbound = requests.listen(null);
    private final Pipe.Receiver nodeInbound = responses.listen(null);
    private final NavigableSet<Long> missing = new TreeSet<>(List.of(3L, 5L, 7L));
    private final List<UnsafeBuffer> received = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private RepairAgent node;
    private RepairAgent peer;
    private boolean isPeerAvailable = true;
    private long nowNs;

    private final class Repair implements PendingRepair
    {
        @Override
        public List<MissingRange> missing()
        {
            return missing.stream().map((position) -> new MissingRange(MARKET_ID, position, position)).toList();
        }

        @Override
        public Verdict offer(final long origin, final DirectBuffer buffer, final int offset, final int length)
        {
            if (length < Entry.PREFIX_LENGTH || !new Crc32c().matches(buffer, offset, length))
            {
                return Verdict.CORRUPT;
            }

            final byte[] bytes = new byte[length];
            buffer.getBytes(offset, bytes);
            received.add(new UnsafeBuffer(bytes));

            return missing.remove(Entry.position(buffer, offset)) ? Verdict.ACCEPTED : Verdict.NOT_NEEDED;
        }
    }

    @BeforeEach
    void start()
    {
        store(entries.start(EPOCH, 1, 1));
        store(entries.established(EPOCH, 2, 0));
        LongStream.rangeClosed(1, 5).forEach((txid) -> store(entries.frame(EPOCH, txid + 2, txid)));
        commit(5);
        connect(SPARE_NODE_ID);
    }

    private void connect(final int nodeId)
    {
        final List<PendingRepair> repairs = List.of(new Repair());
        node = new RepairAgent(nodeId, 100, journal, states, (id) -> isPeerAvailable, () -> repairs, () -> nowNs, errors::add);
        node.addPeer(2, requests);
        node.inbound(nodeInbound);
        peer = new RepairAgent(2, 200, journal, states, (id) -> true, List::of, () -> nowNs, errors::add);
        peer.addPeer(nodeId, responses);
        peer.inbound(peerInbound);
    }

    @Test
    void shouldNotAskNodeThatHasNotAnnouncedTheFeature()
    {
        isPeerAvailable = false;
        run(5_000);
        assertEquals(0, sentRequests.waiting());

        isPeerAvailable = true;
        run(10);
        assertEquals(Set.of(), missing);
    }

    @Test
    void shouldNotSendFrameUntilItIsCommitted()
    {
        commit(4);
        run(10);
        assertEquals(Set.of(7L), missing);

        commit(5);
        run(20);
        assertEquals(Set.of(), missing);
    }

    /** At an owner, the committed txid does not cover the last frames of an idle market. */
    @Test
    void shouldSendFrameUpToCommittedPosition()
    {
        commit(4);
        states.get(MARKET_ID).watermarks().commit(7);
        run(10);

        assertEquals(Set.of(), missing);
    }

    /** After a power cut, the peer cannot learn of the last commit until the damaged node has started. */
    @Test
    void shouldSendFrameThatBothReplicasHaveFsynced()
    {
        commit(4);
        connect(1);
        run(10);

        assertEquals(Set.of(), missing);
    }

    @Test
    void shouldNotSendSupersededEntry()
    {
        final long next = Epoch.next(EPOCH, 2);
        store(entries.superseded(next, 7, 5));
        store(entries.start(next, 7, 5));
        commit(5);
        run(10);

        assertEquals(List.of(EPOCH, EPOCH, next), received.stream().map((entry) -> Entry.epoch(entry, 0)).toList());
    }

    @Test
    void shouldBackOffWhenPeerHasDeletedTheEntries()
    {
        journal.retireBefore(5);
        run(12_000);

        assertEquals(Set.of(3L), missing);
        assertEquals(19, sentRequests.waiting(), "requests in ten minutes");
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldSplitLongRequestsAndEntriesUnderBackPressure()
    {
        requests.messageLengthMax(50);
        responses.messageLengthMax(50);
        for (int i = 0; i < 30; i++)
        {
            responses.block(0 != i % 3);
            run(1);
        }

        assertEquals(List.of(3L, 5L, 7L), received.stream().map((entry) -> Entry.position(entry, 0)).toList());
        assertEquals(3, sentRequests.waiting());
    }

    @Test
    void shouldSurviveCorruptMessages()
    {
        final Random random = new Random(1);
        for (int i = 0; i < 20_000; i++)
        {
            missing.add(3L + i % 5);
            nowNs += STEP_NS;
            node.doWork();
            corrupt(peerInbound, random);
            peer.doWork();
            corrupt(nodeInbound, random);
        }

        run(2_000);
        assertEquals(Set.of(), missing);
        assertFalse(errors.isEmpty());
    }

    private static void corrupt(final Pipe.Receiver inbound, final Random random)
    {
        for (final byte[] message : inbound.takeAll())
        {
            final byte[] bytes = Arrays.copyOf(message, message.length - (0 == random.nextInt(8) ? random.nextInt(30) : 0));
            bytes[random.nextInt(bytes.length)] = (byte)random.nextInt();
            inbound.inject(random.nextBoolean() ? bytes : message);
        }
    }

    private void store(final UnsafeBuffer entry)
    {
        journal.append(entry, 0, entry.capacity());
        journal.sync();
    }

    private void commit(final long txid)
    {
        final MarketHistory history = journal.markets().get(MARKET_ID);
        final SharedMarketStates.SharedState.JournalAgentWriter writer = states.get(MARKET_ID).new JournalAgentWriter();
        writer.publishChain(history.chain());
        writer.publishDurable(history.lastPosition(), history.lastTxid(), txid);
    }

    private void run(final int stepCount)
    {
        for (int i = 0; i < stepCount; i++)
        {
            nowNs += STEP_NS;
            node.doWork();
            peer.doWork();
        }
    }
}
