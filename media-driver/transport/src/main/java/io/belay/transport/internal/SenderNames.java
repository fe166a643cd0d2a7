package io.belay.transport.internal;

import io.belay.wake.SharedAccess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The names and the markets of clients' secrets, by the id of their Aeron session. The media driver writes a file for a session
 * before it accepts the first datagram, so a session without a file has a node's secret or none.
 */
public record SenderNames(Path driverDirectory)
{
    /**
     * The channel alias by which a server tells its driver that it enforces the markets of secrets. A limited secret is refused
     * at every other port, because a server of an earlier version would give it all markets.
     */
    public static final String ENFORCING_ALIAS = "belay-limits";

    private static final int FNV_BASIS = 0x811C_9DC5;
    private static final int FNV_PRIME = 0x0100_0193;

    /**
     * The holder of a secret.
     *
     * @param name    empty if the secret is not a client's.
     * @param markets the list to which its role is limited; empty if there is no limit.
     */
    public record Sender(String name, String markets)
    {
        public static final Sender TRUSTED = new Sender("", "");
        /** No market has this name. */
        public static final Sender UNREADABLE = new Sender("?", "?");
    }

    /** Returns the channel on which a server listens that enforces the markets of secrets. */
    public static String enforcing(final String udpChannel)
    {
        return udpChannel + "|alias=" + ENFORCING_ALIAS;
    }

    /** Returns the message for a client whose secret does not include a market. */
    public static String refusal(final String market, final Object permitted)
    {
        return "permission denied: this client's secret is limited to the markets " + permitted + ". To use market '" + market +
            "', add it to the secret's line in the secret file of every server";
    }

    /** Returns a positive FNV-1a hash. Operators choose the names, so a client cannot look for a collision. */
    public static int hashOf(final String name)
    {
        int hash = FNV_BASIS;
        for (int i = 0; i < name.length(); i++)
        {
            hash = (hash ^ name.charAt(i)) * FNV_PRIME;
        }

        return Math.max(1, hash & Integer.MAX_VALUE);
    }

    private Path fileOf(final int sessionId)
    {
        return driverDirectory.resolve("belay-sender-" + Integer.toHexString(sessionId));
    }

    public void write(final int sessionId, final Sender sender) throws IOException
    {
        SharedAccess.grant(Files.writeString(fileOf(sessionId), sender.name + " " + sender.markets + "\n"));
    }

    public void delete(final int sessionId) throws IOException
    {
        Files.deleteIfExists(fileOf(sessionId));
    }

    /** Returns the sender of a session. One whose file is unreadable or incomplete may use no market. */
    public Sender read(final int sessionId)
    {
        try
        {
            final String line = Files.readString(fileOf(sessionId));
            final int blank = line.indexOf(' ');

            return blank <= 0 || !line.endsWith("\n") ? Sender.UNREADABLE :
                new Sender(line.substring(0, blank), line.substring(blank + 1, line.length() - 1));
        }
        catch (final IOException ex)
        {
            return ex instanceof NoSuchFileException ? Sender.TRUSTED : Sender.UNREADABLE;
        }
    }
}
