package io.belay.bench.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.AppendState;
import io.belay.bench.flow.OrderEvent;
import io.belay.wire.Crc32c;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Events 0 to 4 are acknowledged at 0 to 40 ns, and 5 is in flight at the kill, at 50 ns. Those up to 20 ns must be held. */
class RebuildAuditTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldReportCountAndAgeOfLossWithinBound() throws IOException
    {
        final RebuildAudit loss = lossOf(0, 1, 2);

        assertEquals(2, loss.lost());
        assertEquals(20, loss.oldestNs());
        assertTrue(loss.isConsistent() && !loss.isMissingRequired(), loss::toString);
    }

    @Test
    void shouldReportMissingRequiredEventWhenOlderOneIsLost() throws IOException
    {
        final RebuildAudit loss = lossOf(0, 1);

        assertTrue(loss.isMissingRequired());
        assertEquals(30, loss.oldestNs());
    }

    @Test
    void shouldAcceptEventThatWasInFlight() throws IOException
    {
        final RebuildAudit loss = lossOf(0, 1, 2, 3, 4, 5);

        assertEquals(0, loss.lost());
        assertEquals(0, loss.oldestNs());
        assertTrue(loss.isConsistent(), loss::toString);
    }

    @Test
    void shouldBeInconsistentWithGapNearEnd() throws IOException
    {
        assertFalse(lossOf(0, 1, 2, 4).isConsistent());
    }

    private RebuildAudit lossOf(final int... numbers) throws IOException
    {
        try (AuditedJournal journal = new AuditedJournal(directory))
        {
            IntStream.range(0, numbers.length)
                .forEach((i) -> journal.frame(i + 1, numbers[i] + 1, AuditedJournal.event(numbers[i])));
        }

        final List<Append> appends = IntStream.range(0, 6).mapToObj((i) -> new Append(
            AuditedJournal.CLIENT_ID, i + 1, MarketId.of(AuditedJournal.MARKET), i,
            new Crc32c().compute(AuditedJournal.event(i), 0, OrderEvent.LENGTH),
            i < 5 ? AppendState.DURABLE : AppendState.IN_FLIGHT, i + 1,
            AuditedJournal.EPOCH, 0, 0, 10L * i, 2, false, 1)).toList();

        return RebuildAudit.read(directory, "alpha", appends, 50, (append) -> append.endedNs() <= 20);
    }
}
