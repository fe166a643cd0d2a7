package io.belay.node.status;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import io.belay.files.cold.ColdTierStatus;
import io.belay.journal.ReadPermission;
import io.belay.support.api.PublicApi;

/**
 * The result of reading a node's {@link ColdTierStatus} file. The text is not parsed here, so a node can forward it cheaply.
 *
 * @param kind whether the file was absent, read or unreadable.
 * @param text the file's contents, or the reason why it is unreadable.
 */
@PublicApi
public record ColdTierFile(Kind kind, String text)
{
    static final ColdTierFile ABSENT = new ColdTierFile(Kind.ABSENT, "");

    private static final int LENGTH_MAX = 16 << 20;

    /** The outcome of the read. The codes are sent in status reports and must not change. */
    public enum Kind
    {
        ABSENT(0), READ(1), UNREADABLE(2);

        public final int code;

        Kind(final int code)
        {
            this.code = code;
        }

        public static Kind of(final int code)
        {
            return ABSENT.code == code ? ABSENT : READ.code == code ? READ : UNREADABLE;
        }
    }

    public static ColdTierFile read(final Path nodeDirectory)
    {
        final Path file = nodeDirectory.resolve(ColdTierStatus.FILE);
        try (InputStream in = Files.newInputStream(file))
        {
            final byte[] bytes = in.readNBytes(LENGTH_MAX + 1);

            return bytes.length > LENGTH_MAX ? unreadable(file + " is longer than 16 MiB") :
                new ColdTierFile(Kind.READ, new String(bytes, ISO_8859_1));
        }
        catch (final NoSuchFileException ex)
        {
            return ABSENT;
        }
        catch (final AccessDeniedException ex)
        {
            return unreadable(ReadPermission.deniedMessage(file));
        }
        catch (final IOException ex)
        {
            return unreadable("cannot read " + file + ": " + ex.getMessage());
        }
    }

    static ColdTierFile unreadable(final String reason)
    {
        return new ColdTierFile(Kind.UNREADABLE, reason);
    }

    public boolean exists()
    {
        return Kind.ABSENT != kind;
    }
}
