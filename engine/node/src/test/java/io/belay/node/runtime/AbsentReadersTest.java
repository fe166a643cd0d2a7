package io.belay.node.runtime;

import io.belay.fanout.ObservedReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;

class AbsentReadersTest
{
    @Test
    void shouldWaitForAnonymousReadersAndAfterARestartButNotForForgottenOnes(@TempDir final Path directory) throws IOException
    {
        final AbsentReaders readers = new AbsentReaders(directory);
        assertEquals(Set.of(), readers.update(List.of(reader("", -1), reader("audit", 2), reader("forgotten", 3)), 0));
        assertEquals(Set.of(-1L), readers.update(List.of(reader("audit", 2)), 1));

        final AbsentReaders restarted = new AbsentReaders(directory);
        assertEquals(Set.of(-1L, 2L), restarted.update(List.of(), 0));
        assertEquals(Set.of(), restarted.update(List.of(), AbsentReaders.RETURN_NS));
        assertEquals(Set.of(), new AbsentReaders(directory).update(List.of(), 0));
    }

    private static ObservedReader reader(final String name, final long marketId)
    {
        return new ObservedReader(name, 1, 1, true, 0, 0, 0, 0, "", List.of(new ObservedReader.Market(marketId, 1, 1)));
    }
}
