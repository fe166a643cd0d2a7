package io.belay.replication.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import io.belay.journal.MarketHistory;
import io.belay.journal.StoredSnapshot;
import io.belay.transfer.FetchState;
import io.belay.wire.TestLevel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a sender and a receiver together, with faults injected between them. */
class SnapshotTransferTest
{
    private static final long MARKET_ID = TestSnapshots.MARKET_ID;
    private static final byte[] BYTES = TestSnapshots.random(5, 100_000);
    private static final int STEPS_MAX = 20_000;

    @TempDir
    private Path directory;
    private int nodesCount;

    private TwoNodes nodes()
    {
        final TwoNodes nodes = new TwoNodes(directory.resolve("nodes-" + nodesCount++));
        TestSnapshots.store(nodes.sourceStore, 500, BYTES);

        return nodes;
    }

    private static void assertStored(final TwoNodes nodes, final byte[] bytes, final String what)
    {
        assertEquals(FetchState.STORED, nodes.receiver.state(), () -> what + ": " + nodes.receiver.failureReason());
        final StoredSnapshot snapshot = nodes.receiver.snapshot();
        assertEquals(List.of(snapshot), nodes.requesterStore.list(MARKET_ID), what);
        assertArrayEquals(bytes, TestSnapshots.bytes(nodes.requesterStore, snapshot), what);
        assertNull(nodes.requesterStore.resume(MARKET_ID), what);
        assertEquals(List.of(), nodes.errors, what);
    }

    @Test
    void shouldRejectSnapshotOfDivergedLogAfterItsHeader()
    {
        final TwoNodes nodes = nodes();
        nodes.isForeign = (head) -> 500 == head.numbers().txid();
        nodes.startRequester();
        nodes.fetch(100);

        assertEquals(FetchState.GIVEN_UP, nodes.run(STEPS_MAX));
        assertTrue(nodes.receiver.failureReason().contains("its history has diverged"), nodes.receiver.failureReason());
        assertEquals(List.of(), nodes.requesterStore.list(MARKET_ID));
        assertNull(nodes.requesterStore.resume(MARKET_ID), "there is nothing to resume");
        assertTrue(nodes.toRequester.offeredBytes < BYTES.length / 2, "sent: " + nodes.toRequester.offeredBytes);
    }

    @Test
    void shouldRejectSnapshotWhoseHistoryWasDiscardedDuringTransfer()
    {
        final TwoNodes nodes = nodes();
        final boolean[] isGivenUp = new boolean[1];
        nodes.isForeign = (head) -> isGivenUp[0];
        nodes.startRequester();
        nodes.fetch(100);
        while (nodes.receiver.receivedLength() < BYTES.length / 2)
        {
            nodes.step();
        }

        isGivenUp[0] = true;
        assertEquals(FetchState.GIVEN_UP, nodes.run(STEPS_MAX));
        assertEquals(List.of(), nodes.requesterStore.list(MARKET_ID));
    }

    @Test
    void shouldTransferSnapshotWithAllStandbyState()
    {
        final TwoNodes nodes = nodes();
        nodes.fetch(100);
        nodes.run(STEPS_MAX);

        assertStored(nodes, BYTES, "clean");
        final MarketHistory history = new MarketHistory(MARKET_ID);
        nodes.requesterStore.head(nodes.receiver.snapshot()).restore(history);
        assertEquals(502, history.lastPosition());
        assertEquals(500, history.lastTxid());
        assertEquals(TestSnapshots.EPOCH, history.lastEpoch());
        assertEquals(700, history.lastHlc());
        assertEquals(800, history.ceilingMs());
        assertEquals(1, history.chain().size());
        nodes.step();
        assertEquals(0, nodes.sender.transferCount(), "the source has closed the file");
    }

    @Test
    void shouldNotTransferSnapshotAlreadyPresent()
    {
        final TwoNodes nodes = nodes();
        nodes.fetch(100);
        nodes.run(STEPS_MAX);
        final long before = nodes.toRequester.offeredBytes;
        nodes.fetch(100);
        nodes.run(STEPS_MAX);

        assertStored(nodes, BYTES, "twice");
        assertTrue(nodes.toRequester.offeredBytes - before <= TwoNodes.RECEIVER_CONFIG.windowLength() + 8_000);
    }

    @Test
    void shouldCompleteDespiteRandomLossDuplicationAndCorruption()
    {
        for (int seed = 1; seed <= TestLevel.count(6, 15, 60); seed++)
        {
            final TwoNodes nodes = nodes();
            final Random random = new Random(seed);
            nodes.fetch(100);
            for (int i = 0; i < STEPS_MAX && !nodes.receiver.state().isTerminal(); i++)
            {
                disturb(nodes.toSource, random);
                disturb(nodes.toRequester, random);
                nodes.step();
            }

            assertStored(nodes, BYTES, "seed " + seed);
        }
    }

    private static void disturb(final Wire wire, final Random random)
    {
        final byte[] message = wire.messages.peekFirst();
        if (null == message)
        {
            return;
        }

        switch (random.nextInt(20))
        {
            case 0 -> wire.messages.removeFirst();
            case 1 -> wire.messages.addFirst(message.clone());
            case 2 -> message[random.nextInt(message.length)] ^= (byte)(1 << random.nextInt(8));
            default ->
            {
                // No fault.
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldResumeAfterDisconnectAtAnyMessage()
    {
        int messages = 0;
        boolean isLast = false;
        while (!isLast)
        {
            final TwoNodes nodes = nodes();
            nodes.fetch(100);
            int delivered = 0;
            while (delivered < messages && !nodes.receiver.state().isTerminal())
            {
                delivered += nodes.toSource.deliver(nodes.sourceAdapter, nodes.nowNs) ? 1 : 0;
                delivered += nodes.toRequester.deliver(nodes.requesterAdapter, nodes.nowNs) ? 1 : 0;
                nodes.work();
            }

            isLast = nodes.receiver.state().isTerminal();
            final long before = nodes.toRequester.offeredBytes;
            final long received = nodes.receiver.receivedLength();
            nodes.toSource.messages.clear();
            nodes.toRequester.messages.clear();
            nodes.sender.close();
            nodes.startSource();
            nodes.run(STEPS_MAX);

            assertStored(nodes, BYTES, "broken at message " + messages);
            assertTrue(isLast || nodes.toRequester.offeredBytes - before < BYTES.length - received + 40_000,
                "not begun again at message " + messages);
            messages++;
        }

        assertTrue(messages > 25, "messages: " + messages);
    }

    @Test
    @Tag("slow")
    void shouldResumeAfterRequesterCrashAtAnyStep()
    {
        boolean isLast = false;
        int crashes = 0;
        for (int steps = 0; !isLast; steps++)
        {
            final TwoNodes nodes = nodes();
            nodes.fetch(100);
            nodes.run(steps);
            isLast = nodes.receiver.state().isTerminal();
            final long received = nodes.receiver.receivedLength();
            nodes.crashRequester();
            final long before = nodes.toRequester.offeredBytes;
            nodes.fetch(100);
            nodes.run(STEPS_MAX);

            assertStored(nodes, BYTES, "crashed after step " + steps);
            assertTrue(nodes.toRequester.offeredBytes - before < BYTES.length - received + 40_000 || isLast,
                "begun again after step " + steps);
            crashes++;
        }

        assertTrue(crashes > 20, "crashes: " + crashes);
    }

    @Test
    void shouldCompleteDespiteRandomCrashesOfBothNodes()
    {
        for (int seed = 1; seed <= TestLevel.count(4, 10, 40); seed++)
        {
            final TwoNodes nodes = nodes();
            final Random random = new Random(seed);
            nodes.fetch(100);
            for (int i = 0; i < STEPS_MAX && !nodes.receiver.state().isTerminal(); i++)
            {
                disturb(nodes.toRequester, random);
                final int choice = random.nextInt(100);
                if (0 == choice)
                {
                    nodes.crashRequester();
                    nodes.fetch(100);
                }
                else if (1 == choice)
                {
                    nodes.startSource();
                }

                nodes.step();
            }

            assertStored(nodes, BYTES, "seed " + seed);
        }
    }

    @Test
    void shouldSwitchToNewerSnapshotWhenSourceDeletesCurrentOne()
    {
        final TwoNodes nodes = nodes();
        nodes.fetch(100);
        for (int i = 0; i < 12; i++)
        {
            nodes.step();
        }

        assertTrue(nodes.receiver.receivedLength() > 10_000);
        nodes.sender.close(); // A sender keeps its snapshot open, so only a restart of the source releases it.
        nodes.startSource();
        nodes.toRequester.messages.clear();
        final long before = nodes.toRequester.offeredBytes;
        final byte[] newer = TestSnapshots.random(6, BYTES.length);
        for (int txid = 600; txid <= 602; txid++)
        {
            TestSnapshots.store(nodes.sourceStore, txid, newer);
        }
        nodes.run(STEPS_MAX);

        assertStored(nodes, newer, "changed");
        final long sentBytes = nodes.toRequester.offeredBytes - before;
        assertTrue(sentBytes < BYTES.length + 40_000, "noticed only at the end: " + sentBytes);
        assertEquals(602, nodes.receiver.snapshot().txid());
    }

    @Test
    void shouldResumePartialSnapshotWhileSourceStillHasIt()
    {
        final TwoNodes nodes = nodes();
        nodes.fetch(100);
        for (int i = 0; i < 12; i++)
        {
            nodes.step();
        }

        final byte[] newer = TestSnapshots.random(6, 90_000);
        for (int txid = 600; txid <= 602; txid++)
        {
            TestSnapshots.store(nodes.sourceStore, txid, newer);
        }
        nodes.run(STEPS_MAX);

        assertStored(nodes, BYTES, "kept while it is sent");
    }

    @Test
    void shouldKeepPartialSnapshotWhenSourceHasNoLaterOne()
    {
        final TwoNodes nodes = nodes();
        nodes.fetch(100);
        nodes.run(12);
        final long received = nodes.receiver.receivedLength();
        nodes.fetch(1_001);
        assertEquals(FetchState.CAUGHT_UP, nodes.run(STEPS_MAX));

        nodes.fetch(1);

        assertTrue(received > 0);
        assertEquals(received, nodes.receiver.receivedLength());
        nodes.run(STEPS_MAX);
        assertStored(nodes, BYTES, "resumed");
    }

    @Test
    void shouldDeletePartialSnapshotWhenSourceHasNone()
    {
        final TwoNodes nodes = nodes();
        nodes.fetch(100);
        nodes.run(12);
        assertTrue(nodes.receiver.receivedLength() > 0);
        nodes.sender.close();
        nodes.sourceStore.removeMarket(MARKET_ID);
        nodes.startSource();
        nodes.fetch(1);

        assertTrue(nodes.run(STEPS_MAX).isTerminal());
        assertNull(nodes.requesterStore.resume(MARKET_ID));
    }

    @Test
    void shouldFailWithMessageWhenSourceFileIsCorrupt() throws IOException
    {
        final TwoNodes nodes = nodes();
        final Path source = directory.resolve("nodes-0").resolve("source");
        try (Stream<Path> files = Files.walk(source))
        {
            final Path file = files.filter((path) -> path.toString().endsWith(".snapshot")).findFirst().orElseThrow();
            try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw"))
            {
                access.seek(50_000);
                final int value = access.read();
                access.seek(50_000);
                access.write(value ^ 1);
            }
        }
        nodes.fetch(100);
        nodes.run(STEPS_MAX);

        assertEquals(FetchState.GIVEN_UP, nodes.receiver.state());
        assertTrue(nodes.receiver.failureReason().contains("failed 4 times"), nodes.receiver.failureReason());
        assertTrue(nodes.receiver.failureReason().contains("SHA-256"), nodes.receiver.failureReason());
        assertEquals(List.of(), nodes.requesterStore.list(MARKET_ID));
        assertNull(nodes.requesterStore.resume(MARKET_ID));
    }

    @Test
    void shouldRestartWhenPartialFileOfEarlierRunIsCorrupt() throws IOException
    {
        for (final int at : new int[]{10, 30_000})
        {
            final TwoNodes nodes = nodes();
            nodes.fetch(100);
            for (int i = 0; i < 20; i++)
            {
                nodes.step();
            }

            assertTrue(nodes.receiver.receivedLength() > 30_000);
            try (Stream<Path> files = Files.walk(directory.resolve("nodes-" + (nodesCount - 1)).resolve("asker")))
            {
                final Path file = files.filter((path) -> path.toString().endsWith(".part")).findFirst().orElseThrow();
                try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw"))
                {
                    access.seek(at);
                    final int value = access.read();
                    access.seek(at);
                    access.write(value ^ 1);
                }
            }
            nodes.crashRequester();
            nodes.fetch(100);
            nodes.run(STEPS_MAX);

            assertStored(nodes, BYTES, "rotten at " + at);
        }
    }
}
