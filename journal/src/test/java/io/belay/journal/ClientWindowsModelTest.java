package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

import com.sun.management.ThreadMXBean;
import io.belay.wire.TestLevel;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the deduplication table with a plain list of live frames, for random histories. */
@Tag("slow")
class ClientWindowsModelTest
{
    private static final int STEPS = 30_000;

    /** A model client, with its next sequence and the sequences that it has skipped. */
    private static final class Client
    {
        private final long id;
        private long next = 1;
        private final List<Long> refused = new ArrayList<>();

        Client(final long id)
        {
            this.id = id;
        }

        /** Usually returns the next sequence. Sometimes skips one, or returns one that was skipped. */
        long sequence(final SplittableRandom random)
        {
            if (!refused.isEmpty() && 0 == random.nextInt(8))
            {
                return refused.remove(random.nextInt(refused.size()));
            }

            while (0 == random.nextInt(10))
            {
                refused.add(next++);
            }

            return next++;
        }
    }

    static LongStream seedsWithinLimits()
    {
        return TestLevel.seeds(1, 1, 2, 6);
    }

    @ParameterizedTest
    @MethodSource("seedsWithinLimits")
    @SuppressWarnings("DistinctVarargsChecker") // The two random numbers differ.
    void shouldMatchModelWithinCapacity(final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        final LiveFrames live = new LiveFrames();
        final List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 1 + random.nextInt(12); i++)
        {
            clients.add(new Client(random.nextLong()));
        }

        ClientWindows withDeadTails = new ClientWindows();
        final ClientWindows without = new ClientWindows();
        final List<LiveFrames.Frame> pending = new ArrayList<>();
        for (int step = 0; step < STEPS; step++)
        {
            final int roll = random.nextInt(4_000);
            if (roll < 3)
            {
                supersedeShortTail(withDeadTails, live.size(), random, clients);
            }
            else if (roll < 6)
            {
                withDeadTails = withDeadTails.copy();
            }

            final Client client = clients.get(Math.min(random.nextInt(clients.size()), random.nextInt(clients.size())));
            final LiveFrames.Frame frame = new LiveFrames.Frame(client.id, client.sequence(random), random.nextInt());
            live.add(frame);
            pending.add(frame);
            add(withDeadTails, frame, live.size());
            if (roll < 400)
            {
                pending.forEach(late -> add(without, late, live.size() - pending.size() + pending.indexOf(late) + 1));
                pending.clear();
                compare(seed, clients.get(random.nextInt(clients.size())), live, withDeadTails, without, random);
            }
        }
    }

    private static void add(final ClientWindows windows, final LiveFrames.Frame frame, final long txid)
    {
        windows.onFrame(frame.clientId(), frame.sequence(), txid, 1, frame.crc());
    }

    /** Appends and supersedes a tail that is shorter than the window. It includes frames of otherwise unknown clients. */
    private static void supersedeShortTail(
        final ClientWindows windows, final int txid, final SplittableRandom random, final List<Client> clients)
    {
        final int dead = random.nextInt(ClientWindows.WINDOW);
        for (int i = 1; i <= dead; i++)
        {
            final Client client = clients.get(random.nextInt(clients.size()));
            final long clientId = 0 == random.nextInt(50) ? random.nextLong() : client.id;
            windows.onFrame(clientId, client.next + random.nextInt(5_000), txid + i, 2, 0);
        }

        windows.supersedeFrom(txid + 1, txid + 1);
    }

    private static void compare(
        final long seed,
        final Client client,
        final LiveFrames live,
        final ClientWindows one,
        final ClientWindows other,
        final SplittableRandom random)
    {
        for (int i = 0; i < 4; i++)
        {
            final long reach = 0 == random.nextInt(4) ? client.next + 10 : Math.min(client.next + 3, 2_500);
            final long sequence = client.next + 3 - random.nextLong(reach + 3);
            final String words = "seed " + seed + ", " + live.size() + " frames, client " + client.id + ", sequence " +
                sequence;
            final Remembered expected = live.expected(client.id, sequence);

            assertEquals(expected, one.find(client.id, sequence), words);
            assertEquals(expected, other.find(client.id, sequence), words);
            if (Remembered.KNOWN == expected)
            {
                final LiveFrames.Frame frame = live.get(one.foundTxid());
                assertEquals(sequence, frame.sequence(), words);
                assertEquals(frame.crc(), one.foundCrc(), words);
                assertEquals(1, one.foundEpoch(), words);
                assertEquals(one.foundTxid(), other.foundTxid(), words);
            }
        }
    }

    static LongStream seedsBeyondLimits()
    {
        return TestLevel.seeds(11, 1, 1, 3);
    }

    /** Far exceeds all limits: on clients, on retained frames and on superseded frames. */
    @ParameterizedTest
    @MethodSource("seedsBeyondLimits")
    void shouldNeverReportStoredSequenceAsNewBeyondCapacity(final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        final LiveFrames live = new LiveFrames();
        final List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 1_500; i++)
        {
            clients.add(new Client(i));
        }

        final ClientWindows windows = new ClientWindows();
        for (int step = 0; step < 150_000; step++)
        {
            if (0 == random.nextInt(20_000))
            {
                supersedeLongTail(windows, live.size(), random);
            }

            final double skew = random.nextDouble();
            final Client client = clients.get((int)(skew * skew * skew * skew * 1_500));
            final long sequence = client.sequence(random);
            if (Remembered.NEW == windows.find(client.id, sequence) || 0 == random.nextInt(3))
            {
                live.add(new LiveFrames.Frame(client.id, sequence, step));
                windows.onFrame(client.id, sequence, live.size(), 1, step);
                assertTrue(windows.frameCount() <= ClientWindows.FRAMES_MAX);
                assertTrue(windows.clientCount() <= ClientWindows.CLIENTS_MAX);
            }

            final int txid = 1 + random.nextInt(live.size());
            final LiveFrames.Frame frame = live.get(txid);
            final Remembered found = windows.find(frame.clientId(), frame.sequence());
            assertNotEquals(Remembered.NEW, found, () -> "seed " + seed + ", txid " + txid + " of " + live.size());
            if (Remembered.KNOWN == found)
            {
                assertEquals(txid, windows.foundTxid(), "seed " + seed);
                assertEquals(frame.crc(), windows.foundCrc(), "seed " + seed);
            }
        }

        assertTrue(windows.isForgetful());
    }

    private static void supersedeLongTail(final ClientWindows windows, final int txid, final SplittableRandom random)
    {
        final int dead = random.nextInt(30_000);
        final int clients = 1 + random.nextInt(2_000);
        for (int i = 1; i <= dead; i++)
        {
            windows.onFrame(random.nextInt(clients), 1_000 + random.nextInt(100_000), txid + i, 2, 0);
        }

        windows.supersedeFrom(txid + 1, txid + 1);
    }

    @Test
    void shouldNotAllocatePerFrameOrLookupAfterWarmUp()
    {
        final ClientWindows windows = new ClientWindows();
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        long txid = 0;
        long least = Long.MAX_VALUE;
        // With 40 clients, the oldest frames are evicted too. Take the best round, because the compiler may allocate.
        for (int round = 0; round < 5; round++)
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 200_000; i++)
            {
                txid++;
                final long clientId = txid % 40;
                windows.find(clientId, txid / 40 + 1);
                windows.onFrame(clientId, txid / 40 + 1, txid, 1, i);
                windows.find(clientId, txid / 40 - 3);
            }

            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }

        assertEquals(ClientWindows.FRAMES_MAX, windows.frameCount());
        final long bytes = least;
        assertTrue(bytes < 20_000, () -> bytes + " bytes in 200,000 frames");
    }

    /** One client appends to 1,000 markets, in turn or at random; this is the table of one market. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStayCompactAndAllocateNothingWhileItIsEncodedRepeatedly(final boolean isInTurn)
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final SplittableRandom random = new SplittableRandom(1);
        final ClientWindows windows = new ClientWindows();
        windows.onSession(1, 1, 1, 0);
        final ClientWindowsCodec codec = new ClientWindowsCodec();
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1 << 16]);
        codec.encodeMarket(buffer, 0, 1, windows);
        final long[] bytes = new long[20];
        long txid = 0;
        for (int round = 0; round < bytes.length; round++)
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 600; i++)
            {
                windows.onFrame(1, windows.lastSequence(1) + (isInTurn ? 1_000 : 1 + random.nextInt(2_000)), ++txid, 1, i);
            }

            codec.encodeMarket(buffer, 0, 1, windows);
            bytes[round] = threads.getCurrentThreadAllocatedBytes() - before;
        }

        assertTrue(bytes[0] < (isInTurn ? 22_000 : 60_000), Arrays.toString(bytes));
        // The JIT compiler allocates a little on this thread, in a few rounds.
        assertTrue(Arrays.stream(bytes).skip(1).sum() < 4_096, Arrays.toString(bytes));
        assertTrue(Arrays.stream(bytes).filter((each) -> 0 == each).count() > bytes.length / 2, Arrays.toString(bytes));
    }

    @Test
    void shouldDeduplicateRetriesInIdleMarketDespiteAppendsToOtherMarkets()
    {
        final long gap = 1L << 33;
        final ClientWindows written = new ClientWindows();
        for (long txid = 1; txid <= ClientWindows.WINDOW + 1; txid++)
        {
            written.onFrame(1, txid * gap + txid % 3, txid, 1, 0);
        }

        final ClientWindows restarted = ClientWindowsCodec.decode(1, ClientWindowsCodec.encode(1, written));
        assertEquals(Remembered.TOO_OLD, restarted.find(1, gap + 1));
        for (long txid = 2; txid <= ClientWindows.WINDOW + 1; txid++)
        {
            assertEquals(Remembered.KNOWN, restarted.find(1, txid * gap + txid % 3));
            assertEquals(txid, restarted.foundTxid());
        }
    }
}
