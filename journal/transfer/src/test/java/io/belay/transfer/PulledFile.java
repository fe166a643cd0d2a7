package io.belay.transfer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

import org.agrona.DirectBuffer;

/** A downloaded file whose name is its SHA-256. It has the suffix ".part" until it is complete. */
final class PulledFile implements IncomingFile
{
    private final Path target;
    private final Path part;
    private final long totalLength;
    private final MessageDigest digest = sha256();
    private long hashedLength;
    private boolean isCorrupt;

    PulledFile(final Path directory, final String name, final long totalLength)
    {
        target = directory.resolve(name);
        part = directory.resolve(name + ".part");
        this.totalLength = totalLength;
        write(new byte[0]);
    }

    static String name(final byte[] bytes)
    {
        return HexFormat.of().formatHex(sha256().digest(bytes));
    }

    private static MessageDigest sha256()
    {
        try
        {
            return MessageDigest.getInstance("SHA-256");
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new AssertionError(ex);
        }
    }

    private void write(final byte[] bytes)
    {
        try
        {
            Files.write(part, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public long totalLength()
    {
        return totalLength;
    }

    @Override
    public long length()
    {
        return part.toFile().length();
    }

    @Override
    public long rehash(final int lengthMax)
    {
        try
        {
            final int count = (int)Math.min(lengthMax, length() - hashedLength);
            digest.update(Files.readAllBytes(part), (int)hashedLength, count);
            hashedLength += count;

            return length() - hashedLength;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public void append(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        write(bytes);
        rehash(length);
    }

    /** Verifies the SHA-256, and renames the file to its final name. */
    void publish()
    {
        try
        {
            final String found = HexFormat.of().formatHex(digest.digest());
            isCorrupt = !target.endsWith(found);
            if (isCorrupt)
            {
                throw new IOException("the SHA-256 is " + found);
            }

            Files.move(part, target);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public void drop()
    {
        part.toFile().delete();
    }

    @Override
    public void close()
    {
        if (isCorrupt)
        {
            drop();
        }
    }
}
