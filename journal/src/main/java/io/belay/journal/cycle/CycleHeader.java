package io.belay.journal.cycle;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

import io.belay.sbe.journal.CycleHeaderEncoder;
import io.belay.sbe.journal.MessageHeaderEncoder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes the first message of each cycle file. The message embeds the intermediate representation of the WAL's SBE schema, so
 * that the file can be decoded without the version that wrote it.
 */
public final class CycleHeader
{
    private static final String WAL_IR = "belay/belay-wal.sbeir";

    private final byte[] walIr = load();
    private final MutableDirectBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder messageHeader = new MessageHeaderEncoder();
    private final CycleHeaderEncoder encoder = new CycleHeaderEncoder();

    /** Encodes the header at offset 0 of {@link #buffer()}, and returns its length in bytes. */
    public int encode(
        final long journalId, final int formatVersion, final int cycle, final long firstSequence, final long createdMs)
    {
        encoder
            .wrapAndApplyHeader(buffer, 0, messageHeader)
            .journalId(journalId)
            .formatVersion(formatVersion)
            .cycle(cycle)
            .firstSequence(firstSequence)
            .createdMs(createdMs)
            .putWalIr(walIr, 0, walIr.length);

        return encoder.limit();
    }

    public MutableDirectBuffer buffer()
    {
        return buffer;
    }

    private static byte[] load()
    {
        // On the module path, Class.getResourceAsStream would search only this jar.
        try (InputStream in = CycleHeader.class.getClassLoader().getResourceAsStream(WAL_IR))
        {
            if (null == in)
            {
                throw new IllegalStateException(WAL_IR + " is not on the class path");
            }

            return in.readAllBytes();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
