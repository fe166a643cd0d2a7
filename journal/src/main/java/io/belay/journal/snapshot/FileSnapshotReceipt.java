package io.belay.journal.snapshot;

import io.belay.journal.Sha256;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotHeadCodec;
import io.belay.journal.SnapshotReceipt;
import io.belay.journal.StoredSnapshot;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;

/**
 * Writes a snapshot received from another node to a partial file, computing its digests as the bytes arrive.
 */
public final class FileSnapshotReceipt implements SnapshotReceipt
{
    private final SnapshotDirectory directory;
    private final long marketId;
    private final SnapshotFile file;
    private final SnapshotName.Part part;
    private final SnapshotDigest digest;
    private long digestedLength;
    private SnapshotHead head;
    private boolean isCorrupt;
    private boolean isClosed;

    public FileSnapshotReceipt(
        final SnapshotDirectory directory, final long marketId, final SnapshotFile file, final SnapshotName.Part part)
    {
        this.directory = directory;
        this.marketId = marketId;
        this.file = file;
        this.part = part;
        digest = new SnapshotDigest(part.headLength());
    }

    @Override
    public Sha256 headSha256()
    {
        return part.headSha256();
    }

    @Override
    public int headLength()
    {
        return part.headLength();
    }

    @Override
    public long totalLength()
    {
        return part.totalLength();
    }

    @Override
    public long length()
    {
        return file.length();
    }

    @Override
    public long rehash(final int lengthMax)
    {
        requireOpen();
        final int count = (int)Math.min(lengthMax, file.length() - digestedLength);
        file.digest(digestedLength, count, digest);
        digestedLength += count;
        validateHeader();

        return file.length() - digestedLength;
    }

    @Override
    public void append(final DirectBuffer buffer, final int offset, final int length)
    {
        requireOpen();
        if (digestedLength < file.length() || length > part.totalLength() - file.length())
        {
            throw new SnapshotException(SnapshotException.Reason.OUT_OF_ORDER, "snapshot " + file.path() + " has " +
                file.length() + " of " + part.totalLength() + " bytes, of which " + digestedLength + " are digested: " +
                length + " more bytes cannot be appended");
        }

        try
        {
            file.append(buffer, offset, length, digest);
        }
        finally
        {
            digestedLength = file.length();
        }

        validateHeader();
    }

    /** Validates the header as soon as it is complete, so that no data is transferred after a corrupt header. */
    private void validateHeader()
    {
        if (null != head || digestedLength < part.headLength())
        {
            return;
        }

        final SnapshotHead decoded = part.headSha256().equals(digest.finishHeader()) ?
            SnapshotHeadCodec.decode(file.read(part.headLength())) : null;
        if (null == decoded || decoded.numbers().marketId() != marketId ||
            decoded.bytesLength() != part.totalLength() - part.headLength())
        {
            throw corrupt("the header of a snapshot of market " + MarketId.toHex(marketId) + " that another node sent");
        }

        head = decoded;
    }

    @Override
    public SnapshotHead head()
    {
        return head;
    }

    @Override
    public StoredSnapshot commit()
    {
        requireOpen();
        if (file.length() != part.totalLength() || null == head)
        {
            throw new SnapshotException(SnapshotException.Reason.OUT_OF_ORDER, "snapshot " + file.path() + " has " +
                file.length() + " of " + part.totalLength() + " bytes, and cannot be completed yet");
        }
        if (!head.sha256().equals(digest.finishData()))
        {
            throw corrupt("a snapshot of market " + MarketId.toHex(marketId) + " that another node sent");
        }

        file.fsync();
        final StoredSnapshot snapshot =
            directory.publish(file.path(), head, part.headLength(), part.headSha256());
        isClosed = true;
        file.close();

        return snapshot;
    }

    private SnapshotException corrupt(final String what)
    {
        isCorrupt = true;

        return new SnapshotException(SnapshotException.Reason.DAMAGED, what + " has a wrong SHA-256, checksum or length; the " +
            "snapshot must be fetched again from the start");
    }

    @Override
    public void drop()
    {
        isClosed = true;
        file.delete();
    }

    private void requireOpen()
    {
        if (isClosed)
        {
            throw new IllegalStateException("the incoming snapshot is closed");
        }
    }

    @Override
    public void close()
    {
        if (isClosed)
        {
            return;
        }

        if (isCorrupt || file.isFsyncFailed())
        {
            drop(); // Data lost by a failed fsync would otherwise be detected only at the end of the transfer.
        }
        else
        {
            isClosed = true;
            file.close();
        }
    }
}
