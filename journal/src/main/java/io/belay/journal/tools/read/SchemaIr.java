package io.belay.journal.tools.read;

import java.util.List;

import io.belay.wire.Entry;
import io.belay.wire.ir.Ir;
import io.belay.wire.ir.IrToken;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;

/**
 * The message layouts of a journal's entries by template id, taken from the {@link Ir} of any version of the WAL's schema.
 */
public final class SchemaIr
{
    private static final List<String> PREFIX_FIELDS =
        List.of("marketId", "epoch", "position", "txid", "committedTxid", "hlc", "crc32c");
    private static final int[] PREFIX_OFFSETS = {0, 8, 16, 24, 32, 40, Entry.CRC_OFFSET - Entry.HEADER_LENGTH};

    private final int schemaId;
    private final int schemaVersion;
    private final Int2ObjectHashMap<List<IrToken>> messages = new Int2ObjectHashMap<>();
    private final IntHashSet prefixed = new IntHashSet();

    private SchemaIr(final Ir ir)
    {
        schemaId = ir.schemaId();
        schemaVersion = ir.schemaVersion();
        for (final List<IrToken> message : ir.messages())
        {
            final int templateId = message.get(0).id();
            messages.put(templateId, message);
            if (hasEntryPrefix(message))
            {
                prefixed.add(templateId);
            }
        }
    }

    /**
     * Returns the WAL's schema as of this build.
     */
    public static SchemaIr ofThisBuild()
    {
        return new SchemaIr(Ir.ofThisBuild("wal"));
    }

    /**
     * Parses an SBE intermediate representation.
     *
     * @param buffer a buffer that contains exactly the representation.
     * @return the schema.
     * @throws IllegalArgumentException if the representation is truncated or has an unknown format.
     */
    public static SchemaIr parse(final DirectBuffer buffer)
    {
        final byte[] bytes = new byte[buffer.capacity()];
        buffer.getBytes(0, bytes);

        return new SchemaIr(Ir.parse(bytes));
    }

    int schemaId()
    {
        return schemaId;
    }

    int schemaVersion()
    {
        return schemaVersion;
    }

    /**
     * Returns whether, according to this schema, a template starts with the common {@link Entry} prefix. Only then may fields
     * such as the market id and position be read through {@link Entry}.
     */
    boolean hasEntryPrefix(final int templateId)
    {
        return prefixed.contains(templateId);
    }

    private static boolean hasEntryPrefix(final List<IrToken> tokens)
    {
        int found = 0;
        for (final IrToken token : tokens)
        {
            final int i = IrToken.Signal.BEGIN_FIELD == token.signal() ? PREFIX_FIELDS.indexOf(token.name()) : -1;
            if (i >= 0 && token.sinceVersion() <= 0 && token.offset() == PREFIX_OFFSETS[i])
            {
                found++;
            }
        }

        return PREFIX_FIELDS.size() == found;
    }

    /**
     * Returns the tokens of a message from its begin token to its end token, or null if the schema has no such template.
     */
    public List<IrToken> message(final int templateId)
    {
        return messages.get(templateId);
    }
}
