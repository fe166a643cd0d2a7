package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResumeFileTest
{
    @TempDir
    private Path directory;

    /** The kernel releases a lock when its process closes any descriptor of the file. */
    private boolean isLocked(final Path path) throws IOException
    {
        final String file = ":" + Files.getAttribute(path, "unix:ino") + " ";

        return Files.readAllLines(Path.of("/proc/locks")).stream().anyMatch((line) -> line.contains(file));
    }

    @Test
    void shouldPreserveUnrelatedFileAndAcceptEmptyFile() throws IOException
    {
        final Path notes = Files.writeString(directory.resolve("notes"), "mine");
        assertThrows(ReaderException.class, () -> ResumeFile.open(notes));
        assertThrows(ReaderException.class, () -> ResumeFile.open(directory));
        assertEquals(List.of(notes), list());

        try (ResumeFile file = ResumeFile.open(Files.createFile(directory.resolve("empty"))))
        {
            assertEquals(Map.of(), file.load());
        }
    }

    /** Editors may add spaces, empty lines, carriage returns or a byte order mark. */
    @ParameterizedTest
    @ValueSource(strings = {
        "belay read 1\n65537 264 256 BTC-USD\n", "belay read 1 \n65537 264 256 BTC-USD \n",
        "belay read 1\n65537 264 256 BTC-USD\n\n", "\uFEFFbelay read 1\r\n65537\t264  256 BTC-USD",
        "\nbelay read 2\n65537 264 256 BTC-USD 0\n"})
    void shouldAcceptHandEditedFileAndOlderFormat(final String text) throws IOException
    {
        try (ResumeFile file = ResumeFile.open(Files.writeString(directory.resolve("places"), text)))
        {
            assertEquals(Map.of("BTC-USD", new ReadPosition(65537, 264, 256)), file.load());
        }
    }

    @Test
    void shouldRejectDeviceFileAndMalformedPosition() throws IOException
    {
        assertTrue(assertThrows(ReaderException.class, () -> ResumeFile.open(Path.of("/dev/null"))).getMessage()
            .endsWith("/dev/null is a device or a pipe, which cannot store positions: specify a regular file"));
        final Path damaged = Files.writeString(directory.resolve("places"), "belay read 2\n\n65537 264 25");
        assertTrue(assertThrows(ReaderException.class, () -> ResumeFile.open(damaged)).getMessage()
            .contains("line 3 is not 'EPOCH POSITION TXID MARKET' but '65537 264 25'"));
        assertEquals(List.of(damaged), list());
    }

    @Test
    void shouldPreservePositionsOfUnreadMarketsAndFollowSymlink() throws IOException
    {
        final Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("places"));
        final ReadPosition btc = new ReadPosition(1 << 16, 7, 3, 77L << 16);
        final ReadPosition eth = new ReadPosition(1 << 16, 9, 4);
        try (ResumeFile file = ResumeFile.open(link))
        {
            file.store(Map.of("BTC-USD", btc));
        }

        try (ResumeFile file = ResumeFile.open(directory.resolve("places")))
        {
            file.store(Map.of("ETH-USD", eth));
            assertThrows(ReaderException.class, () -> ResumeFile.open(link));
        }

        try (ResumeFile file = ResumeFile.open(link))
        {
            assertEquals("{BTC-USD=" + btc + ", ETH-USD=" + eth + "}", file.load().toString());
        }

        assertTrue(Files.isSymbolicLink(link));
    }

    private List<Path> list() throws IOException
    {
        try (Stream<Path> files = Files.list(directory))
        {
            return files.toList();
        }
    }

    @Test
    void shouldKeepLockWhenAnotherReaderInProcessRequestsFile() throws IOException
    {
        final Path path = directory.resolve("position");
        try (ResumeFile file = ResumeFile.open(path))
        {
            final ReaderException ex = assertThrows(ReaderException.class, () -> ResumeFile.open(path));
            assertEquals(ReaderException.Code.NO_POSITIONS, ex.code());
            assertTrue(isLocked(directory.resolve("position.lock")));

            final Map<String, ReadPosition> positions = Map.of("BTC-USD", new ReadPosition(1 << 16, 7, 3));
            file.store(positions);
            assertEquals(positions, file.load());
        }

        ResumeFile.open(path).close();
    }
}
