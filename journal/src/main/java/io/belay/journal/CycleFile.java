package io.belay.journal;

import java.io.IOException;
import java.nio.file.Path;

import io.belay.journal.cycle.CycleBytes;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.cycle.MappedBytes;
import io.belay.journal.cycle.StreamingBytes;
import io.belay.journal.disk.RegularFile;
import io.belay.sbe.journal.CycleHeaderDecoder;
import io.belay.sbe.journal.MessageHeaderDecoder;
import io.belay.support.api.PublicApi;
import io.belay.wire.Crc32c;
import org.agrona.DirectBuffer;

/**
 * A read-only view of one cycle file. It never writes, locks or creates anything, so it can be used on the files of a running
 * node as well as on copies. Not thread-safe. Most programs should use {@link JournalFiles#newReader}, which reads across files.
 * <pre>{@code
 * try (CycleFile file = CycleFile.open(path))
 * {
 *     CycleCursor cursor = file.cursor();
 *     CycleCursor.Step step;
 *     while (CycleCursor.Step.ENTRY == (step = cursor.next()))
 *     {
 *         System.out.println(cursor.sequence() + ": " + cursor.messageLength() + " bytes");
 *     }
 *
 *     if (CycleCursor.Step.DEFECT == step)
 *     {
 *         System.err.println(cursor.defect().words() + " at offset " + cursor.offset());
 *     }
 * }
 * }</pre>
 */
@PublicApi
public final class CycleFile implements AutoCloseable
{
    /** Format version of cycle files without batches, and of the other files of a journal. */
    public static final int FORMAT_VERSION = 1;
    /** Format version of cycle files that may contain batches; the newest that this program reads. */
    public static final int BATCH_FORMAT_VERSION = 2;

    private static final int UNKNOWN_SEQUENCE = 0;

    private final Path path;
    private final CycleBytes bytes;
    private final int firstEntryOffset;
    private final CycleDefect defect;
    private final int defectOffset;
    private long journalId;
    private long formatVersion;
    private int cycle;
    private long firstSequence;
    private long createdMs;
    private byte[] walIr;

    private CycleFile(final Path path, final CycleBytes bytes)
    {
        this.path = path;
        this.bytes = bytes;

        final CycleCursor cursor = new CycleCursor(bytes, 0, UNKNOWN_SEQUENCE, false);
        final CycleCursor.Step step = firstEntry(cursor);
        defectOffset = cursor.offset();
        defect = switch (step)
        {
            case ENTRY -> checkHeader(cursor);
            case DEFECT -> cursor.defect();
            case END, SEALED -> CycleDefect.CYCLE_HEADER;
        };
        firstEntryOffset = CycleDefect.NONE == defect ? cursor.nextOffset() : defectOffset;
    }

    /**
     * Memory-maps a cycle file and reads its header. An invalid header does not cause an exception; check {@link #defect()}.
     *
     * @param path the path of the file.
     * @return the open file; the caller must close it.
     * @throws IOException if the file cannot be read.
     */
    public static CycleFile open(final Path path) throws IOException
    {
        RegularFile.require(path);

        return new CycleFile(path, MappedBytes.open(path));
    }

    /**
     * Opens a finished file for a single sequential pass with direct I/O, which leaves the page cache untouched.
     *
     * @param path        the path of the file.
     * @param directBytes the block size for direct I/O, in bytes.
     * @param isDigested  whether to compute the digest while reading, so that {@link #sha256} can be called.
     * @return the open file; the caller must close it.
     * @throws IOException if the file cannot be read.
     */
    public static CycleFile openInPassing(final Path path, final int directBytes, final boolean isDigested) throws IOException
    {
        RegularFile.require(path);

        return new CycleFile(path, StreamingBytes.open(path, directBytes, isDigested));
    }

    /**
     * Reads the header of a file whose contents are already open.
     *
     * @param path  the path of the file.
     * @param bytes the contents; closing the returned file closes them.
     * @return the open file.
     */
    public static CycleFile of(final Path path, final CycleBytes bytes)
    {
        return new CycleFile(path, bytes);
    }

    private CycleCursor.Step firstEntry(final CycleCursor cursor)
    {
        final CycleCursor.Step step = cursor.next();

        // The header's envelope carries the sequence before the file's first entry, which is not known until the header is read.
        return CycleCursor.Step.DEFECT == step && CycleDefect.SEQUENCE == cursor.defect() ?
            cursor.acceptSequence() : step;
    }

    private CycleDefect checkHeader(final CycleCursor cursor)
    {
        final int offset = cursor.messageOffset();
        final int length = cursor.messageLength();
        final int fixed = MessageHeaderDecoder.ENCODED_LENGTH + CycleHeaderDecoder.BLOCK_LENGTH;
        final DirectBuffer buffer = cursor.buffer();
        final MessageHeaderDecoder messageHeader = new MessageHeaderDecoder().wrap(buffer, offset);
        if (length < fixed || CycleHeaderDecoder.TEMPLATE_ID != messageHeader.templateId() ||
            CycleHeaderDecoder.SCHEMA_ID != messageHeader.schemaId())
        {
            return CycleDefect.CYCLE_HEADER;
        }

        final CycleHeaderDecoder header = new CycleHeaderDecoder().wrap(
            buffer,
            offset + MessageHeaderDecoder.ENCODED_LENGTH,
            messageHeader.blockLength(),
            messageHeader.version());
        formatVersion = header.formatVersion();
        if (formatVersion > BATCH_FORMAT_VERSION)
        {
            return CycleDefect.NEWER_FORMAT;
        }

        final int walIrOffset = MessageHeaderDecoder.ENCODED_LENGTH + messageHeader.blockLength() +
            CycleHeaderDecoder.walIrHeaderLength();
        if (messageHeader.blockLength() < CycleHeaderDecoder.BLOCK_LENGTH || walIrOffset > length ||
            header.walIrLength() < 0 || header.walIrLength() > length - walIrOffset)
        {
            // A valid checksum does not guarantee valid lengths.
            return CycleDefect.CYCLE_HEADER;
        }

        journalId = header.journalId();
        cycle = (int)header.cycle();
        firstSequence = header.firstSequence();
        createdMs = header.createdMs();
        walIr = new byte[header.walIrLength()];
        header.getWalIr(walIr, 0, walIr.length);
        final int cycleInName = CycleName.parse(path, CycleName.SUFFIX);

        return firstSequence > 0 && firstSequence - 1 == cursor.sequence() && (-1 == cycleInName || cycleInName == cycle) ?
            CycleDefect.NONE : CycleDefect.CYCLE_HEADER;
    }

    /**
     * Returns what is wrong with the header. The header's fields are only meaningful if this is {@link CycleDefect#NONE}.
     *
     * @return the defect; {@link CycleDefect#CYCLE_HEADER} also if nothing has been written to the file yet.
     */
    public CycleDefect defect()
    {
        return defect;
    }

    /**
     * Returns the file offset at which the header's {@link #defect()} was found.
     */
    public int defectOffset()
    {
        return defectOffset;
    }

    /**
     * Returns the path of the file.
     */
    public Path path()
    {
        return path;
    }

    /**
     * Returns the id of the journal to which the file belongs.
     */
    public long journalId()
    {
        return journalId;
    }

    /**
     * Returns the format version from the header. It is valid even if the defect is {@link CycleDefect#NEWER_FORMAT}.
     */
    public long formatVersion()
    {
        return formatVersion;
    }

    /**
     * Returns the cycle number.
     */
    public int cycle()
    {
        return cycle;
    }

    /**
     * Returns the sequence of the first entry in the file.
     */
    public long firstSequence()
    {
        return firstSequence;
    }

    /**
     * Returns the time at which the journal started this file, in milliseconds since the Unix epoch.
     */
    public long createdMs()
    {
        return createdMs;
    }

    /**
     * Returns a copy of the SBE intermediate representation (IR) of the schema with which the file's entries were encoded.
     */
    public byte[] walIr()
    {
        return walIr.clone();
    }

    /**
     * Creates a cursor positioned before the first entry.
     *
     * @return a new cursor, valid until this file is closed.
     * @throws IllegalStateException if the header has a {@link #defect()}.
     */
    public CycleCursor cursor()
    {
        return cursor(firstEntryOffset, firstSequence);
    }

    /**
     * Creates a cursor positioned before a record. The file must have been opened with {@link #open}.
     *
     * @param offset   the file offset of the record, a multiple of 4, such as {@link CycleCursor#offset()} has returned.
     * @param sequence the sequence of the record's first entry. The first step reports a defect if the record has another.
     * @return a new cursor, valid until this file is closed.
     * @throws IllegalStateException if the header has a {@link #defect()}.
     */
    public CycleCursor cursor(final int offset, final long sequence)
    {
        if (CycleDefect.NONE != defect)
        {
            throw new IllegalStateException(path + " has " + defect.words() + " at offset " + defectOffset);
        }

        return new CycleCursor(bytes, offset, sequence, BATCH_FORMAT_VERSION == formatVersion);
    }

    /**
     * Returns the length in bytes that the file had when it was opened, including preallocated space.
     */
    public int length()
    {
        return bytes.length();
    }

    /**
     * Computes the SHA-256 digest of a prefix of the file.
     *
     * @param endOffset the file offset at which the valid bytes end.
     * @return the digest of the bytes before that offset.
     */
    public Sha256 sha256(final int endOffset)
    {
        return bytes.sha256(endOffset);
    }

    /** Returns the underlying contents of the file, which this object owns and closes. */
    public CycleBytes bytes()
    {
        return bytes;
    }

    /**
     * Returns the contents of the file, valid until it is closed. After {@link #openInPassing}, the buffer covers only a part.
     */
    public DirectBuffer buffer()
    {
        return bytes.buffer();
    }

    /**
     * Scans for the next intact record in steps of four bytes, skipping any invalid data in between.
     *
     * @param fromOffset the file offset at which to start.
     * @param endOffset  the file offset from which the file contains only zeros.
     * @param crc        used to verify the checksums of candidates.
     * @return the file offset of the record's envelope, or -1 if there is none.
     */
    public int findEntry(final int fromOffset, final int endOffset, final Crc32c crc)
    {
        final DirectBuffer buffer = buffer();

        // A record starts with its magic number, so none can start after the last non-zero byte.
        final int last = Math.min(buffer.capacity() - Envelope.LENGTH, endOffset - 1);
        for (int i = (fromOffset + Envelope.ALIGNMENT - 1) & -Envelope.ALIGNMENT; i <= last; i += Envelope.ALIGNMENT)
        {
            if (Envelope.isIntact(buffer, i, buffer.capacity(), crc))
            {
                return i;
            }
        }

        return -1;
    }

    /** Closes and unmaps the file. Its cursors and buffers must not be used afterwards. */
    @Override
    public void close()
    {
        bytes.close();
    }
}
