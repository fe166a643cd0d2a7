package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

import io.belay.journal.chronicle.QueuePreamble;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.Envelope;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.DocumentContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files written with direct I/O have exactly Chronicle Queue's preamble, and its tailer can read them. */
class QueuePreambleTest
{
    private static final int META_DATA = 0x4000_0000;
    private static final int LENGTH_MASK = 0x3FFF_FFFF;
    private static final int STRETCH = 32;

    @TempDir
    private Path directory;

    /** If a new version of Chronicle Queue writes other bytes, the failure shows the new lines for the resource. */
    @Test
    void shouldMatchPreambleWrittenByChronicleQueue() throws IOException
    {
        final byte[] preamble = QueuePreamble.read();
        final Path file;
        try (ChronicleJournal journal = new Journals(WriteMode.QUEUE).open(directory.resolve("journal")))
        {
            file = journal.cycles().get(0).path();
        }

        assertEquals(preamble.length, firstDocumentOffset(file), "length of the queue's own part");
        try (InputStream in = Files.newInputStream(file))
        {
            assertEquals(hex(in.readNBytes(preamble.length)), hex(preamble));
        }
    }

    /** Returns the offset of the first document that is not the queue's metadata. */
    private static int firstDocumentOffset(final Path file) throws IOException
    {
        final ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
        int offset = 0;
        while (0 != (bytes.getInt(offset) & META_DATA))
        {
            offset += Integer.BYTES + (bytes.getInt(offset) & LENGTH_MASK);
            offset = (offset + Integer.BYTES - 1) & -Integer.BYTES;
        }

        return offset;
    }

    @Test
    void shouldBeReadableByChronicleTailer() throws IOException
    {
        final int count = 3000;
        try (ChronicleJournal journal = new Journals(WriteMode.DIRECT).open(directory.resolve("journal")))
        {
            Journals.append(journal, new Frames(), count, 500);
            journal.sync();
        }

        final List<Long> sequences = tailedSequences(directory);

        // A cycle's header carries the sequence before its first entry.
        assertEquals(count, sequences.stream().distinct().filter((sequence) -> sequence > 0).count());
        assertEquals(sequences.stream().sorted().toList(), sequences);
    }

    /** Returns the sequence of each document that Chronicle's tailer finds in the subdirectory {@code journal}. */
    static List<Long> tailedSequences(final Path directory)
    {
        final List<Long> sequences = new ArrayList<>();
        try (ChronicleQueue queue = SingleChronicleQueueBuilder.binary(directory.resolve("journal").resolve("queue"))
            .rollCycle(CycleName.SECONDS).readOnly(true).build();
            ExcerptTailer tailer = queue.createTailer())
        {
            for (DocumentContext context = tailer.readingDocument(); context.isPresent();
                context = tailer.readingDocument())
            {
                final long at = context.wire().bytes().readPosition();
                sequences.add(context.wire().bytes().readLong(at + Envelope.SEQUENCE_OFFSET));
                context.close();
            }
        }

        return sequences;
    }

    /** Formats bytes as in the resource: the offset and content of each stretch that is not all zeros. */
    private static String hex(final byte[] bytes)
    {
        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < bytes.length; i += STRETCH)
        {
            final String stretch = HexFormat.of().formatHex(bytes, i, Math.min(bytes.length, i + STRETCH));
            if (!stretch.matches("0*"))
            {
                text.append(String.format(Locale.ROOT, "%06x %s%n", i, stretch));
            }
        }

        return text.toString();
    }
}
