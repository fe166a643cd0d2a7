package io.belay.bench.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;

import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One process writes a history, and another may read it at any moment. */
class HistoryTest
{
    private static final int KEPT = 16;

    @TempDir
    private Path directory;

    private static History create(final Path file)
    {
        return History.create(file, new History.Capacity(1000, KEPT, 8, false), 1, List.of("ONE", "TWO"));
    }

    private static int sent(
        final History history, final long clientSequence, final int market, final long number, final int crc,
        final long nowNs)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[]{(byte)number, 2, 3});

        return history.recordSend(clientSequence, market, number, crc, nowNs, bytes, bytes.capacity());
    }

    @Test
    void shouldKeepTheBytesOfTheLastAppendsForAnotherProcess()
    {
        final Path file = directory.resolve("history");
        try (History first = create(file))
        {
            for (int i = 0; i <= KEPT; i++)
            {
                sent(first, i + 1, 0, i, 5, 6);
            }

            try (History second = History.open(file))
            {
                final UnsafeBuffer bytes = new UnsafeBuffer(new byte[8]);
                assertEquals(3, second.copyPayload(1, bytes));
                assertEquals(1, bytes.getByte(0));
                assertEquals(3, second.copyPayload(KEPT, bytes));
                assertEquals((byte)KEPT, bytes.getByte(0));
            }
        }
    }

    @Test
    void shouldBeFullAtCapacity()
    {
        try (History history = create(directory.resolve("history")))
        {
            for (int i = 0; i < 1000; i++)
            {
                assertFalse(history.isFull());
                sent(history, i + 1, 0, i, 5, 6);
            }

            assertTrue(history.isFull());
            assertEquals(999, history.appends(999).get(0).number());
        }
    }

    @Test
    void shouldReachAdjustableLimitBeforeBeingFull()
    {
        try (History history = create(directory.resolve("history")))
        {
            history.limit(1);
            assertFalse(history.isLimitReached());
            sent(history, 1, 0, 0, 5, 6);
            assertTrue(history.isLimitReached());
            assertFalse(history.isFull());
            history.limit(1000);
            assertFalse(history.isLimitReached());
        }
    }

    @Test
    void shouldStoreTotals()
    {
        try (History history = create(directory.resolve("history")))
        {
            history.totals(new History.Totals(3, -4, 5));
            assertEquals(new History.Totals(3, -4, 5), history.totals());
        }
    }

    @Test
    void shouldCountHowOftenAnAppendWasSent()
    {
        try (History history = create(directory.resolve("history")))
        {
            final int index = sent(history, 2, 1, 4, 5, 6);
            history.recordOutcome(index, AppendState.UNKNOWN, 7);
            history.recordRetry(index);
            history.recordOutcome(index, AppendState.DURABLE, 8, 9, 0, 1, true, 10);
            assertEquals(
                List.of(new Append(1, 2, MarketId.of("TWO"), 4, 5, AppendState.DURABLE, 8, 9, 0, 6, 10, 1, true, 2)),
                history.appends(0));
        }
    }

    @Test
    void shouldKeepAppendInFlightUntilOutcomeIsRecorded()
    {
        try (History history = create(directory.resolve("history")))
        {
            sent(history, 2, 1, 4, 5, 6);
            assertEquals(
                List.of(new Append(1, 2, MarketId.of("TWO"), 4, 5, AppendState.IN_FLIGHT, 0, 0, 0, 6, 0, 0, false, 1)),
                history.appends(0));
            assertEquals(0, history.durableCount());
        }
    }

    @Test
    void shouldAppendAfterExistingRecordsWhenReopened()
    {
        final Path file = directory.resolve("history");
        try (History harness = create(file))
        {
            try (History first = History.open(file))
            {
                first.recordOutcome(sent(first, 2, 1, 4, 5, 6), AppendState.DURABLE, 7, 8, 9, 2, false, 10);
                first.connected();
            }

            try (History second = History.open(file))
            {
                second.recordOutcome(sent(second, 12, 0, 14, 15, 16), AppendState.REFUSED, 17);
                second.connected();
            }

            assertEquals(
                List.of(
                    new Append(1, 2, MarketId.of("TWO"), 4, 5, AppendState.DURABLE, 7, 8, 9, 6, 10, 2, false, 1),
                    new Append(1, 12, MarketId.of("ONE"), 14, 15, AppendState.REFUSED, 0, 0, 0, 16, 17, 0, false, 1)),
                harness.appends(0));
            assertEquals(1, harness.durableCount());
            assertEquals(2, harness.connects());
        }
    }

    @Test
    void shouldShareInstructionAndIdleFlagBetweenProcesses()
    {
        final Path file = directory.resolve("history");
        try (History harness = create(file); History process = History.open(file))
        {
            assertEquals(History.Instruction.TRADE, process.instruction());
            for (final History.Instruction wish : History.Instruction.values())
            {
                harness.instruction(wish);
                assertEquals(wish, process.instruction());
            }

            assertFalse(harness.isIdle());
            process.isIdle(true);
            assertTrue(harness.isIdle());
        }
    }
}
