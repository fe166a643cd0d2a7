package io.belay.fanout;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The status that readers publish, as other processes see it. */
class ReaderStatusWriterTest
{
    private static final int NODE = 7;
    private static final int SEED = 20_261_221;

    @TempDir
    private Path directory;

    private ReaderStatusWriter take(final String name, final long position)
    {
        final ReaderStatusWriter row = ReaderStatusWriter.create(directory, name, NODE, 1);
        row.market(0, 5, position, position - 1);
        row.heartbeat(System.nanoTime(), true, 0);
        row.publish();

        return row;
    }

    private ObservedReader seen(final String name) throws IOException
    {
        return ObservedReader.in(directory).stream().filter((reader) -> name.equals(reader.name())).findFirst().orElseThrow();
    }

    private List<String> files() throws IOException
    {
        try (Stream<Path> files = Files.list(directory))
        {
            return files.map((file) -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void shouldAllowReusedFilesOnlyIfEveryReaderSupportsThem() throws IOException
    {
        assertFalse(ObservedReader.allSupportReusedFiles(directory.resolve("missing")));
        take("risk", 3).close();
        assertTrue(ObservedReader.allSupportReusedFiles(directory));

        final Path file = directory.resolve(ReaderStatusFile.nameOf("risk"));
        final byte[] bytes = Files.readAllBytes(file);
        bytes[ReaderStatusFile.READS_BATCHES_OFFSET] = 1; // As release 0.3.0 writes it.
        Files.write(file, bytes);
        assertFalse(ObservedReader.allSupportReusedFiles(directory));
        assertEquals(List.of(), ObservedReader.withoutBatchSupport(directory));
    }

    @Test
    void shouldReadNoPositionFromGarbage() throws IOException
    {
        Files.createDirectory(directory.resolve("belay-reader-folder.row"));
        Files.createSymbolicLink(directory.resolve("belay-reader-link.row"), directory.resolve("belay-reader-0.row"));
        Files.createFile(directory.resolve("belay-reader-empty.row"));
        final Random random = new Random(SEED);
        for (int i = 0; i < 100; i++)
        {
            final byte[] bytes = new byte[random.nextInt(4096)];
            random.nextBytes(bytes);
            if (bytes.length >= Integer.BYTES)
            {
                new UnsafeBuffer(bytes).putInt(0, ReaderStatusFile.VERSION, LITTLE_ENDIAN);
            }

            Files.write(directory.resolve("belay-reader-" + i + ".row"), bytes);
        }

        final List<ObservedReader> seen = ObservedReader.in(directory);
        assertTrue(seen.size() > 50, () -> seen.size() + " were long enough");
        seen.forEach((reader) ->
        {
            assertEquals(List.of(), reader.markets());
            assertFalse(reader.isAlive());
            assertTrue(reader.silentNs() >= 0 && reader.behindNs() >= 0 && reader.framesPerSecond() >= 0, reader::toString);
        });
    }

    @Test
    void shouldKeepThePositionOfAReaderThatDiedDuringAnUpdate() throws IOException
    {
        take("risk", 3).close();
        final Path file = directory.resolve(ReaderStatusFile.nameOf("risk"));
        final byte[] bytes = Files.readAllBytes(file);
        new UnsafeBuffer(bytes).putLong(ReaderStatusFile.HEADER_LENGTH + Long.BYTES, 9, LITTLE_ENDIAN);
        Files.write(file, bytes);
        assertEquals(List.of(new ObservedReader.Market(5, 3, 2)), seen("risk").markets());
    }

    @Test
    void shouldRefuseNameOfRunningReader() throws IOException
    {
        try (ReaderStatusWriter risk = take("risk", 3); ReaderStatusWriter other = take("other", 4))
        {
            final ReaderException ex = assertThrows(ReaderException.class, () -> take("risk", 9));
            assertEquals(ReaderException.Code.REFUSED, ex.code());
            assertEquals(List.of(new ObservedReader.Market(5, 3, 2)), seen("risk").markets());
            assertTrue(seen("risk").isAlive() && seen("other").isAlive());
            risk.market(0, 5, 6, 5);
            other.error("why");
            assertEquals("why", seen("other").error());
        }

        assertFalse(seen("risk").isAlive());
        assertEquals(List.of(new ObservedReader.Market(5, 6, 5)), seen("risk").markets());
        take("risk", 9).close();
        assertEquals(9, seen("risk").markets().get(0).position());
    }

    /** It may have moved to the server of another machine. */
    @Test
    void shouldShowPositionOfStoppedReader() throws IOException
    {
        final Map<String, ReadPosition> places = Map.of("BTC-USD", new ReadPosition(1 << 16, 9, 8, 1L << 16));
        ReaderStatusWriter.publishAtOtherServer(directory, "risk", "", places);
        assertEquals(List.of(), ObservedReader.in(directory), "it was never here");

        try (ReaderStatusWriter risk = take("risk", 3))
        {
            ReaderStatusWriter.publishAtOtherServer(directory, "risk", "", places);
            risk.reconnects(1);
            assertEquals(3, seen("risk").markets().get(0).position(), "it is here");
        }

        ReaderStatusWriter.publishAtOtherServer(directory, "risk", "", places);
        assertEquals(List.of(new ObservedReader.Market(MarketId.of("BTC-USD"), 9, 8)), seen("risk").markets());
        assertEquals("reads at another server", seen("risk").error());
        assertEquals(NODE, seen("risk").nodeId());
        assertFalse(seen("risk").isAlive());
    }

    /** The reader was restarted at an older position, and needs the files from there on. */
    @Test
    void shouldAcceptPositionMovingBackwards() throws IOException
    {
        take("risk", 9).close();
        take("risk", 4).close();

        assertEquals(List.of(new ObservedReader.Market(5, 4, 3)), seen("risk").markets());
    }

    @Test
    void shouldNotListAnAnonymousReaderThatWasKilledMinutesAgo() throws IOException
    {
        try (ReaderStatusWriter stalled = take("", 3))
        {
            stalled.heartbeat(System.nanoTime() - TimeUnit.MINUTES.toNanos(2), true, 0);
            Files.copy(ObservedReader.files(directory).get(0), directory.resolve("belay-reader-~dead.row"));

            assertEquals(List.of(true), ObservedReader.in(directory).stream().map(ObservedReader::isAlive).toList());
        }
    }

    @Test
    void shouldKeepListingASilentAnonymousReaderWhoseLockCannotBeChecked() throws IOException
    {
        try (ReaderStatusWriter stalled = take("", 3))
        {
            stalled.heartbeat(System.nanoTime() - TimeUnit.MINUTES.toNanos(2), true, 0);
            Files.copy(ObservedReader.files(directory).get(0), directory.resolve("belay-reader-~other.row"));
            final Path lock = directory.resolve(ReaderStatusFile.lockOf("belay-reader-~other.row"));
            Files.createSymbolicLink(lock, lock); // Root could open a file without permissions.

            assertEquals(2, ObservedReader.in(directory).size());
        }
    }

    @Test
    void shouldRemoveStatusOfDeadAnonymousReader() throws IOException
    {
        final ReaderStatusWriter nameless = take("", 3);
        nameless.heartbeat(System.nanoTime(), true, 0);
        final Path left = directory.resolve("belay-reader-~dead.row");
        Files.copy(ObservedReader.files(directory).get(0), left);
        assertEquals(2, ObservedReader.in(directory).size());

        take("next", 4).close();
        assertFalse(Files.exists(left));
        assertEquals(2, ObservedReader.in(directory).size());
        nameless.close();
        assertEquals(List.of("belay-reader-next.lock", "belay-reader-next.row"), files());
    }

    @Test
    void shouldAcceptAnyName() throws IOException
    {
        for (final String name : List.of("../../etc/x", "two\nlines", ".", "é".repeat(300), "é".repeat(301)))
        {
            take(name, 3).close();
        }

        assertEquals(10, files().size());
        assertEquals("../../etc/x", seen("../../etc/x").name());
    }

    /** Remote readers can add names too. */
    @Test
    @Tag("slow")
    void shouldEvictLongestStoppedReadersAtLimit() throws IOException
    {
        try (ReaderStatusWriter first = take("first", 3))
        {
            for (int i = 0; i < ReaderStatusWriter.NAMES_MAX + 10; i++)
            {
                take("reader" + i, 3).close();
            }

            first.heartbeat(System.nanoTime(), true, 0);
        }

        assertEquals(2 * (ReaderStatusWriter.NAMES_MAX + 1), files().size(), "the last reader was added after the cleanup");
        assertEquals(1, seen("first").markets().size(), "a live reader is kept");
        assertTrue(ObservedReader.in(directory).stream().noneMatch((reader) -> "reader0".equals(reader.name())));
    }

    private void record(final String name, final String owner, final long position)
    {
        try (ReaderStatusWriter row = ReaderStatusWriter.create(directory, name, owner, NODE, 1))
        {
            row.market(0, 5, position, position);
            row.error("e".repeat(ReaderStatusFile.HEADER_LENGTH));
            row.heartbeat(System.nanoTime(), true, 0);
            row.publish();
        }
    }

    @Test
    void shouldLetAClientContinueAPositionThatAnEarlierServerHasLeft() throws IOException
    {
        final long beforeNs = System.nanoTime() - 1;
        record("audit", "", 3);
        record("risk", "", 3);
        final Path file = directory.resolve(ReaderStatusFile.nameOf("risk"));
        final byte[] bytes = Files.readAllBytes(file);
        bytes[ReaderStatusFile.NEEDS_OFFSET] = 0;
        Files.write(file, bytes);
        final long startNs = System.nanoTime() + 1;

        assertEquals("", FrameServer.ownerOf(directory, "audit", true, startNs), "a trusted reader of this version");
        assertEquals("", FrameServer.ownerOf(directory, "risk", true, beforeNs), "it has run beside this server, so it is local");
        assertEquals("", FrameServer.ownerOf(directory, "risk", false, startNs), "the secret is limited to markets");
        assertNull(FrameServer.ownerOf(directory, "risk", true, startNs));

        record("risk", "desk", 9);
        assertEquals(9, seen("risk").markets().get(0).position());
        assertEquals("desk", FrameServer.ownerOf(directory, "risk", true, Long.MAX_VALUE));
        assertThrows(ReaderException.class, () -> record("risk", "other", 1));
    }

    @Test
    void shouldLetNoOtherClientMoveOrDisplaceAPosition() throws IOException
    {
        final Map<String, ReadPosition> places = Map.of("BTC-USD", new ReadPosition(1 << 16, 9, 8, 1L << 16));
        final String owner = "d".repeat(31);
        record("risk", owner, 3);
        record("audit", "", 3);
        for (final String name : List.of("risk", "audit"))
        {
            assertThrows(ReaderException.class, () -> record(name, "other", 9));
            ReaderStatusWriter.publishAtOtherServer(directory, name, "other", places);
        }

        record("other", "other", 9);
        for (int i = 0; i < ReaderStatusWriter.NAMES_MAX + 3; i++)
        {
            Files.copy(directory.resolve(ReaderStatusFile.nameOf("other")),
                directory.resolve(ReaderStatusFile.nameOf("other-" + i)));
        }

        record("last", "other", 9);
        assertEquals(ReaderStatusWriter.NAMES_MAX + 3, ObservedReader.in(directory).size());
        assertEquals(3, seen("risk").markets().get(0).position());
        assertEquals(3, seen("audit").markets().get(0).position());

        ReaderStatusWriter.publishAtOtherServer(directory, "risk", owner, places);
        assertEquals(9, seen("risk").markets().get(0).position(), "its owner has moved to another server");
    }
}
