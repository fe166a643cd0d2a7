package io.belay.node.status;

import java.io.File;
import java.io.IOException;
import java.nio.MappedByteBuffer;

import io.belay.node.NodeFailure;
import io.belay.node.NodeRefusedException;
import io.belay.transport.SharedFile;

/** Creates the memory-mapped files in which a node publishes its status. A failure prevents the node from starting. */
public final class StatusFileMapper
{
    private StatusFileMapper()
    {
    }

    public static MappedByteBuffer create(final File file, final long length)
    {
        try
        {
            return SharedFile.createMapped(file.toPath(), length);
        }
        catch (final IOException ex)
        {
            throw refusal(file, ex);
        }
    }

    public static NodeRefusedException refusal(final File file, final IOException cause)
    {
        return new NodeRefusedException(NodeFailure.Kind.NOT_USABLE,
            file + " cannot be written: " + cause + ". Free some space, or check the permissions", cause);
    }
}
