package io.belay.journal.internal.markets;

import io.belay.journal.MarketNamesFile;
import io.belay.wire.MarketId;
import io.belay.wire.MarketNames;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class MarketListFileTest
{
    private static final int TRAILER_LENGTH = 13;

    @TempDir
    Path directory;
    private Path path;
    private int firstLength;
    private byte[] bytes;

    @BeforeEach
    void writeTwoBlocks() throws IOException
    {
        path = directory.resolve(MarketListFile.FILE);
        append("A");
        firstLength = (int)Files.size(path) - TRAILER_LENGTH;
        append("B", "C");
        bytes = Files.readAllBytes(path);
    }

    private void append(final String... names) throws IOException
    {
        new MarketListFile(directory).append(Stream.of(names).map((name) -> MarketRecord.created(name, 1, 2)).toList());
    }

    private static String poll(final MarketListFile file) throws IOException
    {
        final StringBuilder names = new StringBuilder();
        file.poll((market) -> names.append(market.name()));

        return names.toString();
    }

    @Test
    void shouldNeitherReadNorOverwriteAFileThatIsDamagedBeforeItsTrailer() throws IOException
    {
        for (int bit = 0; bit < (bytes.length - TRAILER_LENGTH) * Byte.SIZE; bit++)
        {
            final byte[] damaged = bytes.clone();
            damaged[bit / Byte.SIZE] ^= (byte)(1 << (bit % Byte.SIZE));
            Files.write(path, damaged);

            assertThrows(IOException.class, () -> MarketListFile.read(directory));
            assertThrows(IOException.class, () -> append("D"));
            assertArrayEquals(damaged, Files.readAllBytes(path));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldApplyNothingOfATornBlockAndReplaceIt(final boolean isZeroFilled) throws IOException
    {
        for (int length = firstLength; length < bytes.length; length++)
        {
            Files.write(path, Arrays.copyOf(Arrays.copyOf(bytes, length), isZeroFilled ? bytes.length : length));
            final MarketListFile follower = new MarketListFile(directory);
            assertEquals(length < bytes.length - TRAILER_LENGTH ? "A" : "ABC", poll(follower));
            append("D");
            assertEquals("D", poll(follower));
            assertEquals("", poll(follower));
        }
    }

    @Test
    void shouldFollowAFileThatIsReplacedWithALongerOne() throws IOException
    {
        final MarketListFile follower = new MarketListFile(directory);
        assertEquals("ABC", poll(follower));
        Files.delete(path);
        append("D", "C", "B", "A");

        assertEquals("DCBA", poll(follower));
    }

    @Test
    void shouldLoadTheSameListAsMergingEveryRecordAndThenAppendAtTheEnd() throws IOException
    {
        final List<Long> deletedIds = List.of(MarketId.of("C"), MarketId.of("A"));
        new MarketListFile(directory).append(
            deletedIds.stream().map((id) -> MarketRecord.advanced(id, "", MarketRecord.State.DELETED, 7)).toList());
        append("D", "A");
        final MarketList merged = new MarketList();
        new MarketListFile(directory).poll(merged::merge);

        final LoadedMarketList loaded = LoadedMarketList.open(directory);
        loaded.file().append(List.of(MarketRecord.created("E", 1, 2)));

        assertEquals(merged.digest(), loaded.list().digest());
        assertEquals(merged.markets(), loaded.list().markets());
        assertEquals(deletedIds, loaded.lastDeletedIds());
        assertEquals("ABCDAE", poll(new MarketListFile(directory)));
    }

    @Test
    void shouldGiveToolsTheNamesOfDeletedMarketsToo() throws IOException
    {
        new MarketListFile(directory).append(List.of(MarketRecord.advanced(MarketId.of("A"), "", MarketRecord.State.DELETED, 0)));
        final MarketNames names = new MarketNames();
        MarketNamesFile.addTo(names, directory.resolve("journal"));

        assertEquals(Set.of("A", "B", "C"), names.names());
    }

    @Test
    void shouldReportAnOldTrailerOnlyIfTheChangeThatReplacedItWasFsynced() throws IOException
    {
        System.arraycopy(bytes, bytes.length - TRAILER_LENGTH, bytes, firstLength, TRAILER_LENGTH);
        Files.write(path, bytes);
        assertThrows(IOException.class, () -> MarketListFile.read(directory));

        Files.write(path, Arrays.copyOf(bytes, bytes.length - TRAILER_LENGTH));
        append("D");
        assertEquals("AD", poll(new MarketListFile(directory)));
    }
}
