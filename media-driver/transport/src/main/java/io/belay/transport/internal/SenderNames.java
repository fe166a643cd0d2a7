package io.belay.transport.internal;

import io.belay.wake.SharedAccess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The names of the client secrets that may append, by the id of their Aeron session. The media driver writes a file for a session
 * before it accepts the first datagram, so a session without a file has a node's secret or none.
 */
public record SenderNames(Path driverDirectory)
{
    private Path fileOf(final int sessionId)
    {
        return driverDirectory.resolve("belay-sender-" + Integer.toHexString(sessionId));
    }

    public void write(final int sessionId, final String name) throws IOException
    {
        SharedAccess.grant(Files.writeString(fileOf(sessionId), name));
    }

    public void delete(final int sessionId) throws IOException
    {
        Files.deleteIfExists(fileOf(sessionId));
    }

    /** Returns an empty string if the session has no client secret, and a question mark if its name cannot be read. */
    public String read(final int sessionId)
    {
        try
        {
            final String name = Files.readString(fileOf(sessionId));

            return name.isEmpty() ? "?" : name;
        }
        catch (final IOException ex)
        {
            return ex instanceof NoSuchFileException ? "" : "?";
        }
    }
}
