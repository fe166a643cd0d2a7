package io.belay.journal.tools.read;

import java.util.Arrays;

import io.belay.journal.CycleFile;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The SBE schema embedded in the most recently opened cycle file. It is parsed again only if it differs from that of the previous
 * file.
 */
public final class SchemaCache
{
    private byte[] bytes = {};
    private SchemaIr ir;

    public void load(final CycleFile file)
    {
        final byte[] embedded = file.walIr();
        if (null == ir || !Arrays.equals(bytes, embedded))
        {
            bytes = embedded;
            ir = parse(embedded);
        }
    }

    /** Parses an embedded schema, falling back to this build's schema if the file has no valid one. */
    private static SchemaIr parse(final byte[] embedded)
    {
        try
        {
            return SchemaIr.parse(new UnsafeBuffer(embedded));
        }
        catch (final IllegalArgumentException ex)
        {
            return SchemaIr.ofThisBuild();
        }
    }

    public SchemaIr last()
    {
        return ir;
    }
}
