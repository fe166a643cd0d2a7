package io.belay.journal.snapshot;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.journal.Sha256;
import io.belay.journal.SnapshotHeadCodec;

/**
 * The file names in a market's snapshot directory.
 * <pre>
 *   0000000000000001042-000007.snapshot     snapshot as of txid 1042, the seventh stored on this node (its generation)
 *   0000000000000001042-000007.superseded   the same after its history was discarded; kept only for operators
 *   0000000000000001042-000007.damaged      the same after it was found corrupt; empty if it was missing
 *   (digest)-(header)-(total).part          partial transfer: the header's SHA-256 in hex, header length, total length
 *   000008.tmp                              snapshot that an application is still writing
 * </pre>
 */
public final class SnapshotName
{
    public static final String STORED_SUFFIX = ".snapshot";
    public static final String SUPERSEDED_SUFFIX = ".superseded";
    public static final String DAMAGED_SUFFIX = ".damaged";
    static final String PART_SUFFIX = ".part";
    static final String TEMPORARY_SUFFIX = ".tmp";

    private static final int TXID_LENGTH = 19;

    private static final Pattern STORED = Pattern.compile("(\\d{19})-(\\d{6,18})\\.(?:snapshot|superseded|damaged)");
    private static final Pattern PART = Pattern.compile("([0-9a-f]{64})-(\\d{1,9})-(\\d{1,18})\\.part");

    private SnapshotName()
    {
    }

    public static String stored(final long txid, final long generation)
    {
        return stored(String.format(Locale.ROOT, "%019d", txid), generation);
    }

    public static String stored(final String txid, final long generation)
    {
        return String.format(Locale.ROOT, "%s-%06d%s", txid, generation, STORED_SUFFIX);
    }

    static String superseded(final long txid, final long generation)
    {
        return String.format(Locale.ROOT, "%019d-%06d%s", txid, generation, SUPERSEDED_SUFFIX);
    }

    static String temporary(final long number)
    {
        return String.format(Locale.ROOT, "%06d%s", number, TEMPORARY_SUFFIX);
    }

    public static String part(final Part part)
    {
        return part.headSha256.hex() + '-' + part.headLength + '-' + part.totalLength + PART_SUFFIX;
    }

    /**
     * Returns a file's name with all digits converted to ASCII. Nodes of the first release wrote names in the digits of the
     * default locale, such as Arabic-Indic ones. The name is taken from the file's URI, which preserves the bytes even if this
     * process's character set cannot represent them.
     */
    public static String of(final Path file)
    {
        final String uri = file.toUri().getRawPath();
        final StringBuilder name = new StringBuilder();
        URLDecoder.decode(uri.substring(uri.lastIndexOf('/') + 1).replace("+", "%2B"), StandardCharsets.UTF_8)
            .codePoints()
            .map((character) -> Character.isDigit(character) ? '0' + Character.digit(character, 10) : character)
            .forEach(name::appendCodePoint);

        return name.toString();
    }

    /** Returns the generation in the name of a stored or superseded snapshot, or 0 for any other name. */
    public static long generation(final String name)
    {
        final Matcher matcher = STORED.matcher(name);

        return matcher.matches() ? Long.parseLong(matcher.group(2)) : 0;
    }

    /** Returns the txid digits in the name of a stored or superseded snapshot. */
    public static String txid(final String name)
    {
        return name.substring(0, TXID_LENGTH);
    }

    /** Parses the name of a partial file. Returns null for any other name. */
    public static Part part(final String name)
    {
        final Matcher matcher = PART.matcher(name);

        return matcher.matches() ? new Part(
            new Sha256(matcher.group(1)), Integer.parseInt(matcher.group(2)), Long.parseLong(matcher.group(3))) : null;
    }

    /** Identifies the snapshot that a partial file will hold when it is complete. */
    public record Part(Sha256 headSha256, int headLength, long totalLength)
    {
        public boolean isValid()
        {
            return headLength >= SnapshotHeadCodec.FIXED_LENGTH && headLength <= SnapshotHeadCodec.LENGTH_MAX &&
                totalLength >= headLength;
        }
    }
}
