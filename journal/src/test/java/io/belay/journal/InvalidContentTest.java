package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.MarkerFile;
import io.belay.journal.cycle.SummaryFile;
import io.belay.journal.disk.KernelDisk;
import io.belay.sbe.journal.CycleHeaderEncoder;
import io.belay.sbe.journal.CycleSummaryEncoder;
import io.belay.sbe.journal.MessageHeaderEncoder;
import io.belay.wire.Crc32c;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Regression tests for the findings of {@link ChecksummedGarbageFuzzTest} and {@link RecoveryFuzzTest}: invalid values with valid
 * checksums, and paths that are not regular files.
 */
class InvalidContentTest
{
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;

    private static FuzzImage image;

    @TempDir
    private Path directory;
    private Path root;
    private List<Path> files;

    @BeforeAll
    static void writeImage(@TempDir final Path shared) throws IOException
    {
        image = FuzzImage.write(shared, WriteMode.QUEUE, false, true);
    }

    @BeforeEach
    void copyImage() throws IOException
    {
        root = image.copy(directory.resolve("image"));
        files = new JournalPaths(root).cycleFiles();
    }

    private JournalException refusal()
    {
        final JournalException refusal = assertThrows(
            JournalException.class, () -> FuzzImage.open(FuzzImage.config(root, WriteMode.QUEUE)).close());
        FuzzImage.checkMessage(refusal, root);

        return refusal;
    }

    private void checkAllIsThere(final long checkedBytes)
    {
        final JournalConfig config = FuzzImage.config(root, WriteMode.QUEUE).withCheckedBytes(checkedBytes);
        try (ChronicleJournal journal = FuzzImage.open(config))
        {
            assertEquals(image.lastSequence(), journal.durableSequence());
            assertEquals(image.lastSequence(), Journals.readAll(journal.newReader(1)));
        }
    }

    @Test
    void shouldRefuseHeaderWhoseSchemaLengthExceedsEntry() throws Exception
    {
        for (final int length : new int[]{-1, Integer.MIN_VALUE, Integer.MAX_VALUE, 1 << 20})
        {
            overwriteHeader(HEADER + CycleHeaderEncoder.BLOCK_LENGTH, length);
            assertTrue(refusal().getMessage().contains(files.get(1).toString()), "length " + length);
            assertEquals(3, FuzzImage.verify(root));
        }
    }

    /** Overwrites a value in the second file's header, and recomputes the checksum. */
    private void overwriteHeader(final int offset, final int value) throws IOException
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(Files.readAllBytes(files.get(1)));
        int at = Integer.BYTES;
        while (!Envelope.hasMagic(bytes, at))
        {
            at += Integer.BYTES;
        }

        bytes.putInt(at + Envelope.LENGTH + offset, value, ByteOrder.LITTLE_ENDIAN);
        bytes.putInt(at + Envelope.CRC_OFFSET, new Crc32c().compute(
            bytes, at + Envelope.LENGTH_OFFSET,
            Envelope.LENGTH - Envelope.LENGTH_OFFSET + Envelope.length(bytes, at)), ByteOrder.LITTLE_ENDIAN);
        Files.write(files.get(1), bytes.byteArray());
    }

    @Test
    void shouldIgnoreSummaryWhoseGroupsExceedItsLength() throws Exception
    {
        overwriteSummary(files.get(0), HEADER + CycleSummaryEncoder.BLOCK_LENGTH + Short.BYTES, 0xFFFE);
        assertNull(SummaryFile.read(files.get(0)));
        assertEquals(0, FuzzImage.verify(root));
        checkAllIsThere(0);
    }

    @Test
    void shouldIgnoreSummaryWithWrongFileLength() throws Exception
    {
        // A file of the last run is truncated at its end when it is moved to the settled files.
        final Path queue = root.resolve(JournalPaths.QUEUE);
        final Path first = files.stream().filter(path -> queue.equals(path.getParent())).findFirst().orElseThrow();
        assertNotEquals(first, files.get(files.size() - 1));
        overwriteSummary(first, HEADER + CycleSummaryEncoder.bytesLengthEncodingOffset(), 64 << 10);
        assertEquals(3, FuzzImage.verify(root));
        checkAllIsThere(0);
    }

    private void overwriteSummary(final Path file, final int offset, final int value) throws IOException
    {
        final Path path = CycleName.summary(file);
        final UnsafeBuffer bytes = new UnsafeBuffer(Files.readAllBytes(path));
        final int crc = HEADER + CycleSummaryEncoder.crc32cEncodingOffset();
        bytes.putShort(offset, (short)value, ByteOrder.LITTLE_ENDIAN);
        if (value > 0xFFFF)
        {
            bytes.putInt(offset, value, ByteOrder.LITTLE_ENDIAN);
        }

        bytes.putInt(crc, 0, ByteOrder.LITTLE_ENDIAN);
        bytes.putInt(crc, new Crc32c().compute(bytes, 0, bytes.capacity()), ByteOrder.LITTLE_ENDIAN);
        Files.write(path, bytes.byteArray());
    }

    @Test
    void shouldFailOpenAndVerifyWhenMarkerBelongsToAnotherJournal() throws Exception
    {
        new MarkerFile(77, 1).write(root.resolve(JournalPaths.IDENTITY), new KernelDisk());
        assertTrue(refusal().getMessage().contains("belongs to journal"));
        assertEquals(3, FuzzImage.verify(root));
    }

    @Test
    void shouldReportRemedyWhenLockPathIsObstructed() throws Exception
    {
        final Path lock = root.resolve(JournalPaths.LOCK);
        Files.delete(lock);
        Files.createDirectory(lock);
        assertTrue(refusal().getMessage().contains(lock + " is not a regular file: move it away"));
    }
}
