package io.belay.wake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WakeTableTest
{
    @TempDir
    private Path directory;

    private WakeTable open()
    {
        try
        {
            return WakeTable.open(directory);
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    @Test
    void shouldRefuseAllocationWhenAllSlotsAreTaken()
    {
        final WakeTable table = open();
        for (int line = 0; line < WakeTable.SLOTS; line++)
        {
            assertEquals(line, table.allocateSlot(1000 + line));
        }

        assertEquals(-1, table.allocateSlot(7));
        table.free(5, 8);
        assertEquals(-1, table.allocateSlot(7), "it was another one's");
        table.free(5, 1005);
        assertEquals(5, table.allocateSlot(7));
    }

    /** A driver and a node run as different users, with a common group and their own umasks. */
    @Test
    void shouldGrantGroupAccessToFilesInDriverDirectory() throws IOException
    {
        final WakeTable table = open();
        try (WakeSignal wakeSignal = new WakeSignal(table.socketPath(7)); Stream<Path> files = Files.list(directory))
        {
            wakeSignal.signal();
            for (final Path file : files.toList())
            {
                assertEquals(
                    PosixFilePermissions.fromString("rw-rw----"), Files.getPosixFilePermissions(file), file::toString);
            }
        }
    }

    @Test
    void shouldClearSubscriptionsOfReusedSlot()
    {
        final WakeTable table = open();
        final int first = table.allocateSlot(1);
        final int second = table.allocateSlot(2);
        final int route = WakeTable.route(-17, 1001);
        table.addReader(route, first);
        table.addReader(route, second);
        table.addDriver(first);
        table.setAsleep(first, false);
        assertEquals(0b11, table.readers(route));

        table.free(first, 1);
        assertEquals(first, table.allocateSlot(3));
        assertEquals(0b10, table.readers(route));
        assertEquals(0, table.drivers());
        assertFalse(table.isAsleep(first));
    }

    @Test
    void shouldShareOneTableWhenOpenedConcurrently() throws IOException
    {
        final List<WakeTable> tables = Stream.generate(() -> 0).limit(8).parallel().map((each) -> open()).toList();
        assertEquals(8, LongStream.rangeClosed(1, 8).mapToInt((id) -> tables.get((int)id - 1).allocateSlot(id)).distinct()
            .count());
        tables.get(3).setAsleep(2, false);
        assertTrue(tables.get(5).tryClearAsleep(2, true));
        assertFalse(tables.get(6).tryClearAsleep(2, true), "one rings");
        try (Stream<Path> files = Files.list(directory))
        {
            assertEquals(List.of(WakeTable.FILE_NAME), files.map((file) -> file.getFileName().toString()).toList());
        }
    }
}
