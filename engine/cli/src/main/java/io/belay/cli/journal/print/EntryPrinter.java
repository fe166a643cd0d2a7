package io.belay.cli.journal.print;

import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

import io.belay.cli.journal.output.Format;
import io.belay.journal.HlcText;
import io.belay.journal.tools.read.EntryView;
import io.belay.support.text.Line;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import io.belay.wire.MarketNames;
import io.belay.wire.ir.IrToken;
import org.agrona.DirectBuffer;

/**
 * Formats a journal entry as one line: first the fields that all entries have, then its own fields, decoded with the SBE schema
 * in the entry's journal file. Not thread-safe.
 */
public final class EntryPrinter
{
    private final Line line;
    private final boolean isText;
    private final MarketNames names;
    private final MessagePrinter messages;
    private final Payload payload;

    /**
     * @param format  the output format.
     * @param names   the known market names.
     * @param payload how to encode a frame's payload.
     */
    public EntryPrinter(final Format format, final MarketNames names, final Payload payload)
    {
        this.line = format.newLine();
        this.isText = Format.TEXT == format;
        this.names = names;
        this.payload = payload;
        this.messages = new MessagePrinter(line, payload, hidden(isText));
    }

    /** Returns the fields to omit. Text output also omits those that the start of the line already shows, and the checksum. */
    private static Set<String> hidden(final boolean isText)
    {
        final Set<String> hidden = new HashSet<>(Set.of("reserved"));
        if (isText)
        {
            hidden.addAll(List.of("marketId", "hlc", "crc32c"));
        }

        return hidden;
    }

    /**
     * Formats an entry.
     *
     * @param entry  the entry.
     * @param isSuperseded whether a later entry has superseded it.
     * @return the line, without a line terminator.
     */
    public String print(final EntryView entry, final boolean isSuperseded)
    {
        printLead(entry, isSuperseded);
        final List<IrToken> layout = entry.ir().message(entry.templateId());
        if (null == layout)
        {
            printRaw(entry);

            return line.take();
        }

        try
        {
            printFields(entry, layout);
        }
        catch (final IllegalArgumentException ex)
        {
            line.take(); // Discard the partial line, and print the raw bytes of a message that violates its schema.
            printLead(entry, isSuperseded);
            line.text("undecodable", ex.getMessage());
            printRaw(entry);
        }

        return line.take();
    }

    private void printFields(final EntryView entry, final List<IrToken> layout)
    {
        final int version = Entry.version(entry.buffer(), entry.offset());
        if (!entry.isKnown() || 0 != version)
        {
            line.number("version", version);
        }

        messages.print(layout, entry.buffer(), entry.offset(), entry.length());
    }

    private void printLead(final EntryView entry, final boolean isSuperseded)
    {
        line.lead("sequence", entry.sequence());
        line.lead("time", entry.hasTime() ? HlcText.instant(entry.hlc()) : null);

        String market = entry.hasPrefix() ? names.name(entry.marketId()) : null;
        if (null == market && isText && entry.hasPrefix())
        {
            market = MarketId.toHex(entry.marketId());
        }

        line.lead("market", market);
        line.lead("kind", kind(entry));
        if (isSuperseded)
        {
            line.flag("dead", true);
        }
    }

    private static String kind(final EntryView entry)
    {
        if (entry.isKnown())
        {
            return switch (entry.templateId())
            {
                case Entry.WAL_FRAME -> "frame";
                case Entry.EPOCH_START -> "epoch-start";
                case Entry.EPOCH_ESTABLISHED -> "epoch-established";
                case Entry.SNAPSHOT_MARK -> "snapshot";
                case Entry.CEILING_LEASE -> "ceiling";
                case Entry.CLIENT_SESSION -> "client-session";
                case Entry.HISTORY_BASE -> "history-base";
                default -> "superseded";
            };
        }

        final List<IrToken> layout = entry.ir().message(entry.templateId());

        return null == layout ? "unknown" : layout.get(0).name();
    }

    private void printRaw(final EntryView entry)
    {
        final DirectBuffer buffer = entry.buffer();
        if (entry.length() >= Entry.HEADER_LENGTH)
        {
            line.word("template", "0x" + HexFormat.of().toHexDigits((short)Entry.templateId(buffer, entry.offset())));
            line.number("schemaId", Entry.schemaId(buffer, entry.offset()));
            line.number("version", Entry.version(buffer, entry.offset()));
        }

        final Payload form = Payload.TEXT == payload ? Payload.HEX : payload;
        form.print(line, "message", buffer, entry.offset(), entry.length());
    }
}
