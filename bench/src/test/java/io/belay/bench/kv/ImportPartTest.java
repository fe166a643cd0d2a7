package io.belay.bench.kv;

import io.belay.bench.compare.AlternatingRunner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImportPartTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldWriteTheSameRowsInKeyOrderAndShuffled() throws IOException
    {
        final List<String> sorted = rows(false);
        final List<String> shuffled = rows(true);

        assertEquals(1000, sorted.stream().distinct().count());
        assertTrue(sorted.get(0).matches("0{15}7,[a-z]{100}"), sorted.get(0));
        assertNotEquals(sorted, shuffled);
        assertEquals(sorted, shuffled.stream().sorted().toList());
    }

    private List<String> rows(final boolean isShuffled) throws IOException
    {
        final ImportPart part = new ImportPart(new AlternatingRunner(1, 0, 1, 0), 1000, isShuffled);
        final List<String> lines = Files.readAllLines(part.write(directory.resolve("rows.csv"), 7, 1000));
        assertEquals("key,value", lines.get(0));

        return lines.subList(1, lines.size());
    }
}
