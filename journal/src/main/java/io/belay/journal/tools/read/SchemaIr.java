package io.belay.journal.tools.read;

import java.util.List;

import io.belay.wire.Entry;
import io.belay.wire.ir.Ir;
import io.belay.wire.ir.IrToken;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;

/**
 * The layouts of a journal's entries by their templates, as the {@link Ir} of some version tells them.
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
     * The layouts that this program was built with.
     *
     * @return those of the WAL's entries.
     */
    public static SchemaIr ofThisBuild()
    {
        return new SchemaIr(Ir.ofThisBuild("wal"));
    }

    /**
     * Reads an intermediate representation.
     *
     * @param buffer that holds nothing else.
     * @return the layouts.
     * @throws IllegalArgumentException when it is cut short or is of a form that is not known.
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
     * Whether a message begins with the prefix that {@link Entry} reads. Only then may its market, position and the
     * like be read there.
     *
     * @param templateId of a message.
     * @return true when the schema says so.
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
     * @param templateId of a message.
     * @return its tokens from begin to end, or null when the schema has no such message.
     */
    public List<IrToken> message(final int templateId)
    {
        return messages.get(templateId);
    }
}
