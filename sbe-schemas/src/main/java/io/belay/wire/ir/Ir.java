package io.belay.wire.ir;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

import org.agrona.DirectBuffer;

/**
 * The message layouts of a schema, parsed from SBE's intermediate representation.
 * <pre>
 *   0           4            8                12
 *  +-----------+------------+----------------+---------+-----------+----------+- - - - - -
 *  | schema id | IR version | schema version | package | namespace | semantic | token, …
 *  |           |            |                |         |           | version  |
 *  +-----------+------------+----------------+---------+-----------+----------+- - - - - -
 *
 *  token:
 *   0        4      8    12        16         20       21     22      23         24
 *  +--------+------+----+---------+----------+--------+------+-------+----------+------------+- - - - - - -
 *  | offset | size | id | since   | tokens   | signal | type | byte  | presence | deprecated | 12 strings
 *  |        |      |    | version | in it    |        |      | order |          | since      |
 *  +--------+------+----+---------+----------+--------+------+-------+----------+------------+- - - - - - -
 *
 *  strings: name, constant, min, max, null, character set, epoch, time unit, semantic type, description,
 *           referenced name, package; each a 16-bit length and its bytes
 * </pre>
 * All numbers are little-endian. The first tokens describe the message header, and the tokens of each message follow.
 *
 * @param schemaId      the schema id that appears in message headers.
 * @param schemaVersion the newest schema version described.
 * @param messages      the tokens of each message, from its begin token to its end token.
 */
public record Ir(int schemaId, int schemaVersion, List<List<IrToken>> messages)
{
    private static final int IR_VERSION = 0;
    private static final IrToken.Signal[] SIGNALS = IrToken.Signal.values();
    private static final IrToken.Presence[] PRESENCES = IrToken.Presence.values();
    private static final IrType[] TYPES = IrType.values();

    /**
     * Loads one of this build's schemas from the class path.
     *
     * @param schema the short name, such as {@code wal} for {@code belay-wal.xml}.
     * @return the parsed schema.
     */
    public static Ir ofThisBuild(final String schema)
    {
        // Avoids the + operator, whose first use in a process costs many milliseconds.
        final String resource = "/belay/belay-".concat(schema).concat(".sbeir");
        try (InputStream in = Ir.class.getResourceAsStream(resource))
        {
            if (null == in)
            {
                throw new IllegalStateException(resource + " is not on the class path");
            }

            return parse(in.readAllBytes());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * Parses an intermediate representation.
     *
     * @param bytes exactly the representation. The result refers to this array, so it must not be modified afterwards.
     * @return the parsed schema.
     * @throws IllegalArgumentException if the representation is truncated or has an unknown format.
     */
    public static Ir parse(final byte[] bytes)
    {
        final IrCursor cursor = new IrCursor(bytes);
        final int schemaId = cursor.integer();
        final int irVersion = cursor.integer();
        if (IR_VERSION != irVersion)
        {
            throw new IllegalArgumentException("the SBE IR has version " + irVersion + ", but the supported version is " +
                IR_VERSION);
        }

        final int schemaVersion = cursor.integer();
        cursor.skipStrings(3);
        final List<IrToken> tokens = new ArrayList<>();
        while (cursor.hasMore())
        {
            tokens.add(token(cursor));
        }

        return new Ir(schemaId, schemaVersion, groupByMessage(tokens));
    }

    private static IrToken token(final IrCursor cursor)
    {
        final int offset = cursor.integer();
        final int size = cursor.integer();
        final int id = cursor.integer();
        final int sinceVersion = cursor.integer();
        final int spanTokens = cursor.integer();
        final IrToken.Signal signal = cursor.code(SIGNALS, 1, "signal");
        final IrType type = cursor.code(TYPES, 0, "type");
        final boolean bigEndian = 1 == cursor.octet();
        final IrToken.Presence presence = cursor.code(PRESENCES, 0, "presence");
        cursor.integer();
        final String name = cursor.string();
        final DirectBuffer constant = cursor.bytes();
        cursor.skipStrings(1);
        final DirectBuffer maxValue = cursor.bytes();
        final DirectBuffer nullValue = cursor.bytes();
        final boolean isText = cursor.bytes().capacity() > 0;
        cursor.skipStrings(6);

        return new IrToken(
            offset, size, id, sinceVersion, spanTokens, signal, type, bigEndian, presence, name, isText, constant, maxValue,
            nullValue);
    }

    private static List<List<IrToken>> groupByMessage(final List<IrToken> tokens)
    {
        final List<List<IrToken>> messages = new ArrayList<>();
        for (int i = 0; i < tokens.size(); i += tokens.get(i).spanTokens())
        {
            final IrToken token = tokens.get(i);
            if (token.spanTokens() < 1 || token.spanTokens() > tokens.size() - i)
            {
                throw new IllegalArgumentException("the SBE IR of " + token.name() + " is truncated");
            }

            if (IrToken.Signal.BEGIN_MESSAGE == token.signal())
            {
                messages.add(List.copyOf(tokens.subList(i, i + token.spanTokens())));
            }
        }

        return List.copyOf(messages);
    }
}
