package io.belay.node.runtime;

import io.belay.fanout.ObservedReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;

class AbsentReadersTest
{
    private static final Map<Long, Long> NONE = Map.of();
    private static final long YEAR_NS = 365 * 24 * AbsentReaders.RETURN_NS;

    @Test
    void shouldForgetDeletedMarket(@TempDir final Path directory) throws IOException
    {
        final Set<Long> hosted = new HashSet<>(Set.of(1L, 2L));
        final AbsentReaders readers = new AbsentReaders(directory, hosted::contains);
        readers.onStart(Map.of(1L, 5L));
        readers.update(List.of(reader("", 2)), Map.of(1L, 5L), 0);
        assertEquals(hosted, readers.update(List.of(), Map.of(1L, 5L), 0));

        hosted.clear();
        assertEquals(Set.of(), readers.update(List.of(reader("stopped", 2)), Map.of(), 0));
        assertEquals(Set.of(), new AbsentReaders(directory).update(List.of(), Map.of(), 0));
    }

    @Test
    void shouldKeepSnapshotsFromBeforeAnUpgradeUntilReplacedOrReleased(@TempDir final Path directory) throws IOException
    {
        new AbsentReaders(directory).onStart(Map.of(-1L, 5L, 2L, 5L));

        final Map<Long, Long> txids = Map.of(-1L, 5L, 2L, 6L, 3L, 1L);
        final AbsentReaders restarted = new AbsentReaders(directory);
        restarted.onStart(txids);
        assertEquals(Set.of(-1L), restarted.update(List.of(reader("one of several", -1)), txids, 0));
        assertEquals(Set.of(-1L), restarted.update(List.of(), txids, YEAR_NS));

        Files.delete(directory.resolve(ReaderSnapshots.FILE));
        assertEquals(Set.of(), restarted.update(List.of(), txids, YEAR_NS));
        assertEquals(Set.of(), new AbsentReaders(directory).update(List.of(), txids, 0));
    }

    @Test
    void shouldKeepTheSnapshotOfAReaderThatStaysAway(@TempDir final Path directory) throws IOException
    {
        final AbsentReaders readers = new AbsentReaders(directory);
        readers.onStart(NONE);
        readers.update(List.of(reader("", 1)), NONE, 0);

        assertEquals(Set.of(1L), readers.update(List.of(), Map.of(1L, 5L, 2L, 5L), YEAR_NS));
        assertEquals(Set.of(), readers.update(List.of(), Map.of(1L, 6L), YEAR_NS));
    }

    @Test
    void shouldWaitForAnonymousReadersAndAfterARestartButNotForForgottenOnes(@TempDir final Path directory) throws IOException
    {
        final AbsentReaders readers = new AbsentReaders(directory);
        assertEquals(Set.of(), readers.update(List.of(reader("", -1), reader("audit", 2), reader("forgotten", 3)), NONE, 0));
        assertEquals(Set.of(-1L), readers.update(List.of(reader("audit", 2)), NONE, 1));

        final AbsentReaders restarted = new AbsentReaders(directory);
        assertEquals(Set.of(-1L, 2L), restarted.update(List.of(), NONE, 0));
        assertEquals(Set.of(), restarted.update(List.of(), NONE, AbsentReaders.RETURN_NS));
        assertEquals(Set.of(), new AbsentReaders(directory).update(List.of(), NONE, 0));
    }

    private static ObservedReader reader(final String name, final long marketId)
    {
        return new ObservedReader(name, 1, 1, true, 0, 0, 0, 0, "", List.of(new ObservedReader.Market(marketId, 1, 1)));
    }
}
