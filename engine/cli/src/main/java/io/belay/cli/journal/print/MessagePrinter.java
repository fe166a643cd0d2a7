package io.belay.cli.journal.print;

import java.util.List;
import java.util.Set;

import io.belay.journal.tools.read.SchemaIr;
import io.belay.support.text.Line;
import io.belay.wire.Entry;
import io.belay.wire.ir.IrToken;
import io.belay.wire.ir.IrToken.Signal;
import io.belay.wire.ir.IrType;
import org.agrona.DirectBuffer;

/**
 * Prints any SBE message that a {@link SchemaIr} describes, even from a schema version that this program does not know. Not
 * thread-safe.
 */
final class MessagePrinter
{
    private static final int GROUP_LENGTH_TOKEN = 2;
    private static final int GROUP_COUNT_TOKEN = 3;
    private static final int DATA_LENGTH_TOKEN = 2;
    private static final int DATA_BYTES_TOKEN = 3;

    private final Line line;
    private final Payload payload;
    private final Set<String> hidden;
    private final ValuePrinter values;
    private List<IrToken> tokens;
    private DirectBuffer buffer;
    private int start;
    private int end;
    private int next;
    private int version;

    /**
     * @param line    the line to print to.
     * @param payload how to encode variable-length data.
     * @param hidden  the names of fields to omit.
     */
    MessagePrinter(final Line line, final Payload payload, final Set<String> hidden)
    {
        this.line = line;
        this.payload = payload;
        this.hidden = hidden;
        this.values = new ValuePrinter(line);
    }

    /**
     * Prints the fields of a message.
     *
     * @param layout the schema tokens of the message.
     * @param buffer the buffer that contains the message.
     * @param offset the offset of the message in the buffer.
     * @param length the length of the message, in bytes.
     * @throws IllegalArgumentException if the message is shorter than its schema requires. Part of it may have been printed.
     */
    void print(final List<IrToken> layout, final DirectBuffer buffer, final int offset, final int length)
    {
        this.tokens = layout;
        this.buffer = buffer;
        this.start = offset;
        this.end = offset + length;
        this.version = Entry.version(buffer, offset);

        final int blockLength = (int)IrType.UINT16.integer(buffer, offset, false);
        next = offset + Entry.HEADER_LENGTH;
        printBody(1, layout.size() - 1, blockLength);
        if (next != end)
        {
            line.number("undecodedLength", end - next);
        }
    }

    /** Prints a fixed-length block, followed by its repeating groups and variable-length data. */
    private void printBody(final int first, final int last, final int blockLength)
    {
        final int block = consume(blockLength, "block");
        for (int i = first; i < last; i += Math.max(1, tokens.get(i).spanTokens()))
        {
            final IrToken token = tokens.get(i);
            if (token.sinceVersion() <= version)
            {
                switch (token.signal())
                {
                    case BEGIN_FIELD -> printField(i, block, blockLength);
                    case BEGIN_GROUP -> printGroup(i);
                    case BEGIN_DATA -> printData(i);
                    default -> throw new IllegalArgumentException("the schema has an unexpected token " + token.signal());
                }
            }
        }
    }

    private void printField(final int i, final int block, final int blockLength)
    {
        final IrToken field = tokens.get(i);
        final IrToken type = tokens.get(i + 1);
        final boolean isInBlock =
            IrToken.Presence.CONSTANT == type.presence() || field.offset() + type.size() <= blockLength;
        if (isInBlock && !hidden.contains(field.name()))
        {
            values.print(field.name(), tokens, i + 1, buffer, block + field.offset());
        }
    }

    private void printGroup(final int i)
    {
        final IrToken group = tokens.get(i);
        final IrToken dimensions = tokens.get(i + 1);
        final int at = consume(dimensions.size(), group.name());
        final int blockLength = (int)read(tokens.get(i + GROUP_LENGTH_TOKEN), at);
        final long count = read(tokens.get(i + GROUP_COUNT_TOKEN), at);
        final int first = i + 1 + dimensions.spanTokens();
        final int last = i + group.spanTokens() - 1;

        line.beginList(group.name());
        for (long n = 0; n < count; n++)
        {
            line.beginObject(null);
            printBody(first, last, blockLength);
            line.endObject();
        }

        line.endList();
    }

    private void printData(final int i)
    {
        final IrToken data = tokens.get(i);
        final IrToken composite = tokens.get(i + 1);
        if (Signal.ENCODING != tokens.get(i + DATA_BYTES_TOKEN).signal())
        {
            throw new IllegalArgumentException("the schema does not define " + data.name() + " as bytes");
        }

        final IrToken bytes = tokens.get(i + DATA_BYTES_TOKEN);
        final IrToken lengthToken = tokens.get(i + DATA_LENGTH_TOKEN);
        final int at = consume(bytes.offset(), composite.name());
        final long length = read(lengthToken, at);
        if (length < 0 || length > end - next)
        {
            throw truncated(data.name());
        }

        final int bytesAt = consume((int)length, data.name());
        final Payload form = bytes.isText() ? Payload.TEXT : payload;
        if (!hidden.contains(data.name()))
        {
            form.print(line, data.name(), buffer, bytesAt, (int)length);
        }
    }

    private long read(final IrToken token, final int base)
    {
        return token.type().integer(buffer, base + token.offset(), token.bigEndian());
    }

    private int consume(final int length, final String partName)
    {
        if (length < 0 || length > end - next)
        {
            throw truncated(partName);
        }

        final int at = next;
        next += length;

        return at;
    }

    private IllegalArgumentException truncated(final String partName)
    {
        return new IllegalArgumentException(
            "the message ends at byte " + (end - start) + ", before the end of its " + partName);
    }
}
