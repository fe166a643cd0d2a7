package io.belay.journal.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

import io.belay.journal.Cycle;
import io.belay.journal.Sha256;
import io.belay.journal.StoredSnapshot;
import io.belay.journal.cycle.CycleName;
import io.belay.sbe.journal.ClientWindowsDecoder;
import io.belay.sbe.journal.CycleSummaryDecoder;
import io.belay.sbe.journal.MarketClientsDecoder;
import io.belay.wire.Entry;

/** Verifies a file from the device, one chunk per step. The file consists of sections that each have a digest or a checksum. */
final class FileCheck implements ScrubTarget.Check
{
    /** The digest yields the CPU after each update. This many bytes take 10 to 50 microseconds. */
    private static final int BYTES_PER_YIELD = 16 << 10;
    private static final int SUMMARY_CRC_OFFSET = Entry.HEADER_LENGTH + CycleSummaryDecoder.crc32cEncodingOffset();
    private static final int SUMMARY_SHA_OFFSET = Entry.HEADER_LENGTH + CycleSummaryDecoder.sha256EncodingOffset();
    private static final int CLIENTS_HEAD_LENGTH = Entry.HEADER_LENGTH + ClientWindowsDecoder.BLOCK_LENGTH;
    private static final int CLIENTS_CRC_OFFSET = Entry.HEADER_LENGTH + ClientWindowsDecoder.crc32cEncodingOffset();
    private static final int CLIENTS_COUNT_OFFSET = Entry.HEADER_LENGTH + ClientWindowsDecoder.marketsEncodingOffset();
    private static final int TABLE_LENGTH_OFFSET = Entry.HEADER_LENGTH + MarketClientsDecoder.BLOCK_LENGTH;
    private static final int TABLE_CRC_OFFSET = Entry.HEADER_LENGTH + MarketClientsDecoder.crc32cEncodingOffset();

    private final DeviceReader file;
    private final long sectionCount;
    private final Layout layout;
    private final Sha256.Running digest = new Sha256.Running();
    private final CRC32C crc = new CRC32C();
    private Section section;
    private long sectionEnd;
    private int expectedCrc;
    private long verifiedSections;
    private long offset;
    private boolean isDamaged;

    /** A section has either a known digest, or a CRC32C field that counts as 0. */
    private record Section(long length, Sha256 sha256, int crcOffset)
    {
    }

    @FunctionalInterface
    private interface Layout
    {
        Section at(long offset) throws IOException;
    }

    private FileCheck(final DeviceReader file, final boolean isPlausible, final long sectionCount, final Layout layout)
    {
        this.file = file;
        this.sectionCount = sectionCount;
        this.layout = layout;
        isDamaged = !isPlausible;
    }

    static FileCheck ofDigest(final DeviceReader file, final Path path, final long length, final Sha256 sha256) throws IOException
    {
        file.open(path);

        return new FileCheck(file, true, 1, (offset) -> new Section(length, sha256, 0));
    }

    static FileCheck ofCycle(final DeviceReader file, final Cycle cycle) throws IOException
    {
        return ofDigest(file, cycle.path(), cycle.summary().bytesLength(), cycle.summary().sha256());
    }

    static FileCheck ofSummary(final DeviceReader file, final Cycle cycle) throws IOException
    {
        file.open(CycleName.summary(cycle.path()));
        final boolean isOfCycle =
            file.bytes(SUMMARY_SHA_OFFSET, Sha256.LENGTH).equals(ByteBuffer.wrap(cycle.summary().sha256().bytes()));

        return new FileCheck(file, isOfCycle, 1, (offset) -> new Section(file.length(), null, SUMMARY_CRC_OFFSET));
    }

    static FileCheck ofClients(final DeviceReader file, final Cycle cycle) throws IOException
    {
        file.open(CycleName.clients(cycle.path()));

        return new FileCheck(file, true, 1 + Integer.toUnsignedLong(file.getInt(CLIENTS_COUNT_OFFSET)), (offset) -> 0 == offset ?
            new Section(CLIENTS_HEAD_LENGTH, null, CLIENTS_CRC_OFFSET) :
            new Section(TABLE_LENGTH_OFFSET + Integer.BYTES + (long)file.getInt(offset + TABLE_LENGTH_OFFSET), null,
                TABLE_CRC_OFFSET));
    }

    static FileCheck ofLocalEntries(final DeviceReader file, final Path path) throws IOException
    {
        file.open(path);

        return new FileCheck(file, true, 1, (offset) -> new Section(file.length(), null, 0));
    }

    static FileCheck ofMarker(final DeviceReader file, final Path path) throws IOException
    {
        file.open(path);
        final int length = 3 * Long.BYTES;
        final CRC32C crc = new CRC32C();
        crc.update(file.bytes(0, length));
        final boolean isIntact = length + Integer.BYTES == file.length() && file.getInt(length) == (int)crc.getValue();

        return new FileCheck(file, isIntact, 0, null);
    }

    static FileCheck ofSnapshot(final DeviceReader file, final Path path, final StoredSnapshot snapshot) throws IOException
    {
        file.open(path);

        return new FileCheck(file, file.length() == snapshot.totalLength(), 2, (offset) -> 0 == offset ?
            new Section(snapshot.headLength(), snapshot.headSha256(), 0) :
            new Section(snapshot.bytesLength(), snapshot.sha256(), 0));
    }

    @Override
    public long step() throws IOException
    {
        final long start = offset;
        final long end = (offset & -DeviceReader.CHUNK_BYTES) + DeviceReader.CHUNK_BYTES;
        while (!isDone() && offset < end)
        {
            if (null == section)
            {
                beginSection();
            }
            else
            {
                read((int)Math.min(BYTES_PER_YIELD, Math.min(end, sectionEnd) - offset));
            }
        }

        return offset - start;
    }

    private void beginSection() throws IOException
    {
        section = layout.at(offset);
        sectionEnd = offset + section.length;
        if (null == section.sha256)
        {
            crc.reset();
            crc.update(file.bytes(offset, section.crcOffset));
            crc.update(new byte[Integer.BYTES]);
            expectedCrc = file.getInt(offset + section.crcOffset);
            offset += section.crcOffset + Integer.BYTES;
        }

        isDamaged = sectionEnd < offset || sectionEnd > file.length();
    }

    private void read(final int count) throws IOException
    {
        if (null == section.sha256)
        {
            crc.update(file.bytes(offset, count));
        }
        else
        {
            digest.update(file.bytes(offset, count));
        }

        offset += count;
        isDamaged = file.hasReadError();
        if (offset == sectionEnd)
        {
            isDamaged |= null == section.sha256 ? expectedCrc != (int)crc.getValue() :
                !section.sha256.equals(digest.end(ByteBuffer.allocate(0)));
            section = null;
            verifiedSections++;
        }
    }

    @Override
    public boolean isDone()
    {
        return isDamaged || verifiedSections == sectionCount;
    }

    @Override
    public boolean isDamaged()
    {
        return isDamaged;
    }
}
