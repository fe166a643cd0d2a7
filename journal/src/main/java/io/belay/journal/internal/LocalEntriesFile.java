package io.belay.journal.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import io.belay.journal.Cycle;
import io.belay.journal.Sha256;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.Envelope;
import io.belay.wire.Crc32c;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The copy of the {@link LocalEntries} of one cycle file: a CRC32C of the whole copy, a hash of what selected the records, and
 * the records as they are in the cycle file, beginning with its header. {@link IntactRecords} reads it, even if it is damaged.
 */
final class LocalEntriesFile
{
    static final String SUFFIX = ".local";
    private static final int HASH_OFFSET = Integer.BYTES;
    private static final int RECORDS_OFFSET = HASH_OFFSET + Long.BYTES;
    private static final int FSYNC_BYTES = 1 << 20;

    private final JournalStorage storage;
    private final Cycle cycle;
    private final long lastSequence;
    private final Path path;
    private final LocalEntries entries;
    private final long selectionHash;
    private final ExpandableArrayBuffer stage = new ExpandableArrayBuffer();
    private final CRC32C crc = new CRC32C();
    private long entryCount;
    private int staged;
    private long length;

    LocalEntriesFile(final JournalStorage storage, final Cycle cycle, final long lastSequence, final Map<Long, Long> superseded)
    {
        this.storage = storage;
        this.cycle = cycle;
        this.lastSequence = lastSequence;
        path = pathOf(storage, cycle.cycle());
        entries = new LocalEntries(superseded);
        final String selection = storage.journalId() + " " + lastSequence + " " + new TreeMap<>(superseded);
        selectionHash = ByteBuffer.wrap(new Sha256.Running().end(StandardCharsets.UTF_8.encode(selection)).bytes()).getLong();
    }

    static Path directoryOf(final JournalStorage storage)
    {
        return storage.paths().directory().resolve("local");
    }

    static Path pathOf(final JournalStorage storage, final int cycle)
    {
        return directoryOf(storage).resolve(CycleName.of(cycle) + SUFFIX);
    }

    static List<Path> list(final JournalStorage storage) throws IOException
    {
        try (Stream<Path> files = Files.list(directoryOf(storage)))
        {
            return files.toList();
        }
        catch (final NoSuchFileException ex)
        {
            return List.of();
        }
    }

    /** Replaces the copy atomically unless it is intact and up to date, and returns the file's local entries. Call it once. */
    LocalEntries update() throws IOException
    {
        final boolean isCurrent = isCurrent();
        if (!isCurrent)
        {
            requireFreeSpace(); // Fails before the whole cycle file is read.
        }

        try (IntactRecords records = isCurrent ?
            IntactRecords.ofCopy(storage, cycle, lastSequence) : IntactRecords.withCopy(storage, cycle, lastSequence))
        {
            records.forEachRecord((buffer, envelope, count) ->
            {
                entries.onRecord(buffer, envelope);
                entryCount += count;
            });
            if (!isCurrent)
            {
                storage.disk().createDirectory(directoryOf(storage));
                storage.disk().replace(path, (temporary, channel) -> write(temporary, channel, records));
            }
        }
        finally
        {
            Files.deleteIfExists(path.resolveSibling(path.getFileName() + ".tmp"));
        }

        return entries;
    }

    private boolean isCurrent() throws IOException
    {
        try (DeviceReader reader = new DeviceReader(storage))
        {
            return FileCheck.ofLocalEntries(reader, path).isIntact() &&
                selectionHash == reader.buffer().getLong(reader.load(HASH_OFFSET, Long.BYTES), LITTLE_ENDIAN);
        }
    }

    private void write(final Path temporary, final FileChannel channel, final IntactRecords records) throws IOException
    {
        // The copy of a damaged file is never up to date, because the lost records may return.
        stage.putLong(HASH_OFFSET, cycle.firstSequence() + entryCount > lastSequence ? selectionHash : 0, LITTLE_ENDIAN);
        staged = RECORDS_OFFSET;
        final byte[] header = records.header();
        if (null != header)
        {
            Envelope.encode(
                stage, claim(header.length), cycle.firstSequence() - 1, 0, new UnsafeBuffer(header), 0, header.length,
                new Crc32c());
        }

        records.forEachRecord((buffer, envelope, count) ->
        {
            if (entries.contains(buffer, envelope, count) || records.isCopied(Envelope.sequence(buffer, envelope)))
            {
                final int messageLength = Envelope.length(buffer, envelope);
                stage.putBytes(claim(messageLength), buffer, envelope, Envelope.alignedLength(messageLength));
                if (staged >= FSYNC_BYTES)
                {
                    flush(temporary, channel);
                    storage.disk().fsyncFile(temporary, channel);
                }
            }
        });
        flush(temporary, channel);
        storage.disk().write(
            temporary, channel, ByteBuffer.allocate(Integer.BYTES).order(LITTLE_ENDIAN).putInt(0, (int)crc.getValue()), 0);
    }

    /** Starts a record, and returns the index of its envelope. */
    private int claim(final int messageLength)
    {
        final int envelope = staged + Integer.BYTES;
        stage.putInt(staged, Envelope.alignedLength(messageLength), LITTLE_ENDIAN);
        staged = envelope + Envelope.alignedLength(messageLength);

        return envelope;
    }

    /** A forced promotion can supersede much of a journal. All copies together take at most half of the free space. */
    private void requireFreeSpace() throws IOException
    {
        storage.requireFreeSpace(2L * staged + list(storage).stream().mapToLong((file) -> file.toFile().length()).sum());
    }

    private void flush(final Path temporary, final FileChannel channel) throws IOException
    {
        requireFreeSpace();
        crc.update(stage.byteArray(), 0, staged);
        storage.disk().write(temporary, channel, ByteBuffer.wrap(stage.byteArray(), 0, staged), length);
        length += staged;
        staged = 0;
    }
}
