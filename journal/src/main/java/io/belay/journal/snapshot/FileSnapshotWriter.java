package io.belay.journal.snapshot;

import java.nio.ByteBuffer;

import io.belay.journal.Sha256;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotHeadCodec;
import io.belay.journal.SnapshotWriter;
import io.belay.journal.StoredSnapshot;
import org.agrona.DirectBuffer;

/**
 * Writes an application's snapshot data to a temporary file, after the space reserved for the header, which is written last.
 */
public final class FileSnapshotWriter implements SnapshotWriter
{
    private final SnapshotDirectory directory;
    private final SnapshotFile file;
    private final SnapshotHead head;
    private final int headLength;
    private final long bytesLength;
    private final SnapshotDigest digest;
    private boolean isClosed;

    public FileSnapshotWriter(
        final SnapshotDirectory directory,
        final SnapshotFile file,
        final SnapshotHead head,
        final int headLength,
        final long bytesLength)
    {
        this.directory = directory;
        this.file = file;
        this.head = head;
        this.headLength = headLength;
        this.bytesLength = bytesLength;
        digest = new SnapshotDigest(headLength);
    }

    @Override
    public void write(final DirectBuffer buffer, final int offset, final int length)
    {
        requireOpen();
        if (bytesLength >= 0 && length > bytesLength - length())
        {
            throw new SnapshotException(SnapshotException.Reason.OUT_OF_ORDER, "snapshot " + file.path() +
                " was declared with " + bytesLength + " bytes; " + length + " more after " + length() + " are too many");
        }

        file.append(buffer, offset, length, digest);
    }

    @Override
    public long length()
    {
        return file.length() - headLength;
    }

    @Override
    public StoredSnapshot commit(final Sha256 expected)
    {
        requireOpen();
        final Sha256 sha256 = digest.finishData();
        if ((bytesLength >= 0 && bytesLength != length()) || (null != expected && !expected.equals(sha256)))
        {
            throw new SnapshotException(SnapshotException.Reason.DAMAGED, "snapshot " + file.path() + " has " +
                length() + " bytes with SHA-256 " + sha256.hex() + "; expected " +
                (bytesLength < 0 ? "data" : bytesLength + " bytes") +
                (null == expected ? "" : " with " + expected.hex()) + ". Store the snapshot again");
        }

        final ByteBuffer bytes = SnapshotHeadCodec.encode(head.with(length(), sha256));
        final Sha256 headSha256 = Sha256.digest(bytes.duplicate());
        file.writeAt(bytes, 0);
        file.fsync();
        final StoredSnapshot snapshot =
            directory.publish(file.path(), head.with(length(), sha256), headLength, headSha256);
        isClosed = true;
        file.close();

        return snapshot;
    }

    private void requireOpen()
    {
        if (isClosed)
        {
            throw new IllegalStateException("the snapshot is already committed or aborted");
        }
    }

    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            file.delete();
        }
    }
}
