package io.belay.replication.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;

import org.junit.jupiter.api.Test;

class PendingAppendsTest
{
    @Test
    void shouldRejectGap()
    {
        final PendingAppends pending = new PendingAppends(16);
        pending.add(5, 0, 0, 0, 0);

        assertThrows(IllegalStateException.class, () -> pending.add(7, 0, 0, 0, 0));
    }

    @Test
    void shouldBeFullAtItsLimit()
    {
        final PendingAppends pending = new PendingAppends(16);
        for (int i = 0; i < 16; i++)
        {
            pending.add(100 + i, 0, 1 + i, 0, 0);
        }

        assertTrue(pending.isFull());
    }

    @Test
    void shouldStayFullWhenControlEntriesExceedLimit()
    {
        final PendingAppends pending = new PendingAppends(16);
        for (int i = 1; i <= 17; i++)
        {
            pending.add(i, 0, i <= 16 ? i : 0, 0, 0);
        }

        assertTrue(pending.isFull(), "holds " + pending.size() + " of 16");
    }

    @Test
    void shouldKeepEachEntryWhileItGrowsAndWraps()
    {
        final long seed = Long.getLong("belay.test.seed", 1);
        final SplittableRandom random = new SplittableRandom(seed);
        final PendingAppends pending = new PendingAppends(256);
        final Deque<Long> model = new ArrayDeque<>();
        long next = 1;
        for (int i = 0; i < 20_000; i++)
        {
            final int choice = random.nextInt(10);
            if (choice < 5 && !pending.isFull())
            {
                pending.add(next, next * 17, next * 5, next * 7, next * 13);
                pending.assign(pending.lastPosition(), null, next * 3, next * 11, bytesOf(next));
                model.addLast(next++);
            }
            else if (choice < 8 && !model.isEmpty())
            {
                pending.removeFirst();
                model.pollFirst();
            }
            else if (8 == choice && !model.isEmpty())
            {
                pending.removeLast();
                model.pollLast();
                next--;
            }

            check(pending, model, "seed " + seed);
        }
    }

    @Test
    void shouldTreatABatchLikeItsSingleFrames()
    {
        final SplittableRandom random = new SplittableRandom(70);
        final PendingAppends batched = new PendingAppends(64);
        final PendingAppends single = new PendingAppends(64);
        long txid = 1;
        for (int step = 1; step < 3_000; step++)
        {
            final long next = single.lastPosition() + 1;
            if (single.size() < 30)
            {
                final int count = random.nextInt(10);
                batched.addAll(next, 1, 0 == count ? 0 : txid, next, step, Math.max(1, count));
                batched.assign(next, null, txid, step, 7 * count);
                for (int i = 0; i < Math.max(1, count); i++)
                {
                    single.add(next + i, 1, 0 == count ? 0 : txid + i, next + i, step);
                    single.assign(next + i, null, txid + i, step, 0 == count ? 0 : 7);
                }
                txid += count;
                continue;
            }

            final long position = single.firstPosition() + random.nextInt(single.size());
            final int choice = random.nextInt(5);
            txid -= 0 == choice && 0 != single.txid(next - 1) ? 1 : 0;
            for (final PendingAppends pending : List.of(batched, single))
            {
                switch (choice)
                {
                    case 0 -> pending.removeLast();
                    case 1 -> pending.reassign(position, null);
                    case 2 -> pending.recordJournalAckTime(position - 3, position + 3, step);
                    default -> pending.removeFirst(pending.rangeLength(position));
                }
            }

            assertEquals(describe(single), describe(batched), "step " + step);
        }
    }

    private static List<List<Object>> describe(final PendingAppends pending)
    {
        final List<List<Object>> entries = new ArrayList<>();
        int frames = 0;
        for (long at = pending.firstPosition(); at <= pending.lastPosition(); at++)
        {
            entries.add(List.of(at, pending.txid(at), pending.hlc(at), pending.clientSequence(at), pending.isRepeated(at),
                pending.ownerTimeNs(at), pending.journalTimeNs(at), pending.bytesAfter(at)));
            if (0 != pending.txid(at))
            {
                frames++;
                assertEquals(at, pending.positionOf(pending.txid(at)));
            }
        }
        assertEquals(64 - frames, pending.remainingCapacity());

        return entries;
    }

    private static void check(final PendingAppends pending, final Deque<Long> model, final String about)
    {
        assertEquals(model.size(), pending.size(), about);
        assertEquals(0, pending.bytesAfter(Long.MAX_VALUE), about);
        assertEquals(0, pending.ageAfterNs(Long.MAX_VALUE, Long.MAX_VALUE), about);
        long bytes = 0;
        for (final Iterator<Long> newestFirst = model.descendingIterator(); newestFirst.hasNext();)
        {
            final long position = newestFirst.next();
            bytes += bytesOf(position);
            assertEquals(position * 3, pending.clientSequence(position), about);
            assertEquals(position * 5, pending.txid(position), about);
            assertEquals(position * 13, pending.walTimeNs(position), about);
            assertEquals(bytes, pending.bytesAfter(position - 1), about);
            assertEquals(5, pending.ageAfterNs(position - 1, position * 11 + 5), about);
        }

        assertEquals(bytes, pending.bytesAfter(0), about);
    }

    private static int bytesOf(final long position)
    {
        return (int)position & 63;
    }
}
