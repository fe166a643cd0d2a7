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
        firstLength = (int)Files.size(path);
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
    void shouldNeitherReadNorOverwriteAFileThatIsDamagedBeforeItsLastBlock() throws IOException
    {
        for (int bit = 0; bit < firstLength * Byte.SIZE; bit++)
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
            assertEquals("A", poll(follower));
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
    void shouldGiveToolsTheNamesOfDeletedMarketsToo() throws IOException
    {
        new MarketListFile(directory).append(List.of(MarketRecord.advanced(MarketId.of("A"), "", MarketRecord.State.DELETED, 0)));
        final MarketNames names = new MarketNames();
        MarketNamesFile.addTo(names, directory.resolve("journal"));

        assertEquals(Set.of("A", "B", "C"), names.names());
    }
}
