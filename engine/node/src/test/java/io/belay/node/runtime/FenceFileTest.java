package io.belay.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.node.NodeRefusedException;
import io.belay.replication.internal.fencing.HistoryFence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

class FenceFileTest
{
    private static final long JOURNAL_ID = -7;
    private static final long MARKET_ID = Long.MIN_VALUE;
    private static final HistoryFence FENCE = new HistoryFence(5, -4, 3, 2, 1);

    private final List<Throwable> errors = new ArrayList<>();
    private long nowNs;

    @TempDir
    private Path directory;

    private FenceFile open(final long journalId)
    {
        return new FenceFile(directory, journalId, () -> nowNs, errors::add);
    }

    @Test
    void shouldRestoreFencesOnlyForTheSameJournal() throws IOException
    {
        final FenceFile file = open(JOURNAL_ID);
        assertEquals(0, file.doWork());
        file.fences().put(MARKET_ID, FENCE);
        assertEquals(1, file.doWork());
        assertEquals(0, file.doWork());

        assertEquals("fffffffffffffff9 8000000000000000 5 fffffffffffffffc 3 2 1\n",
            Files.readString(directory.resolve(FenceFile.FILE)));
        assertEquals(Map.of(MARKET_ID, FENCE), open(JOURNAL_ID).fences().copy());
        assertEquals(Map.of(), open(JOURNAL_ID + 1).fences().copy());
    }

    @Test
    void shouldForgetTheFenceOfADeletedMarket()
    {
        final FenceFile file = open(JOURNAL_ID);
        file.fences().put(MARKET_ID, FENCE);
        file.doWork();

        file.fences().remove(MARKET_ID);
        file.doWork();

        assertEquals(Map.of(), open(JOURNAL_ID).fences().copy());
    }

    @Test
    void shouldRefuseToStartWithADamagedFile() throws IOException
    {
        for (final String text : List.of("1 2 3\n", "1 2 3 4 5 6 x\n"))
        {
            Files.writeString(directory.resolve(FenceFile.FILE), text);
            assertTrue(assertThrows(NodeRefusedException.class, () -> open(JOURNAL_ID)).getMessage().contains(FenceFile.FILE));
        }
    }

    @Test
    void shouldReportAFailedWriteOnceAndRetryIt() throws IOException
    {
        final FenceFile file = open(JOURNAL_ID);
        final Path obstacle = Files.createDirectory(directory.resolve(FenceFile.FILE));
        file.fences().put(MARKET_ID, FENCE);
        file.doWork();
        nowNs += 1_000_000_000L;
        file.doWork();
        assertEquals(1, errors.size());

        Files.delete(obstacle);
        nowNs += 1_000_000_000L;
        file.doWork();
        assertEquals(Map.of(MARKET_ID, FENCE), open(JOURNAL_ID).fences().copy());
    }
}
