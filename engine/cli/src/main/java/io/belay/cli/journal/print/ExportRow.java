package io.belay.cli.journal.print;

import java.util.ArrayList;
import java.util.List;

import io.belay.journal.HlcText;
import io.belay.journal.tools.ReplayFrame;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import io.belay.wire.MarketNames;

/**
 * Formats a frame as a row of {@code belay export}. Not thread-safe.
 */
public final class ExportRow
{
    private static final List<String> COLUMNS = List.of(
        "sequence", "time", "hlc", "market", "marketId", "epoch", "position", "txid", "clientId", "clientSequence",
        "payloadLength");
    private static final List<String> PAYLOAD_COLUMNS = List.of("payloadEncoding", "payload");

    private final RowFormat format;
    private final MarketNames names;
    private final Payload payload;
    private final boolean hasSupersededColumn;

    /**
     * @param format          the row format.
     * @param names           the known market names.
     * @param payload         how to encode a frame's payload.
     * @param hasSupersededColumn whether to add the {@code superseded} column.
     */
    public ExportRow(
        final RowFormat format, final MarketNames names, final Payload payload, final boolean hasSupersededColumn)
    {
        this.hasSupersededColumn = hasSupersededColumn;
        this.format = format;
        this.names = names;
        this.payload = payload;
    }

    public List<String> columns()
    {
        final List<String> columns = new ArrayList<>(COLUMNS);
        if (hasSupersededColumn)
        {
            columns.add("superseded");
        }

        if (Payload.NONE != payload)
        {
            columns.addAll(PAYLOAD_COLUMNS);
        }

        return columns;
    }

    public String print(final ReplayFrame frame, final boolean isSuperseded)
    {
        format.unsigned("sequence", frame.sequence());
        format.text("time", HlcText.instant(frame.hlc()));
        format.unsigned("hlc", frame.hlc());
        format.text("market", names.name(frame.marketId()));
        format.text("marketId", MarketId.toHex(frame.marketId()));
        format.unsigned("epoch", frame.epoch());
        format.unsigned("position", frame.position());
        format.unsigned("txid", frame.txid());
        format.unsigned("clientId", Entry.firstWord(frame.buffer(), frame.offset()));
        format.unsigned("clientSequence", Entry.secondWord(frame.buffer(), frame.offset()));
        format.unsigned("payloadLength", frame.payloadLength());
        if (hasSupersededColumn)
        {
            format.text("superseded", isSuperseded ? "true" : "false");
        }

        if (Payload.NONE != payload)
        {
            final Payload.Encoded encoded = encodePayload(frame);
            format.text("payloadEncoding", encoded.encoding());
            format.text("payload", encoded.text());
        }

        return format.take();
    }

    private Payload.Encoded encodePayload(final ReplayFrame frame)
    {
        final Payload.Encoded encoded = payload.encode(frame.buffer(), frame.payloadOffset(), frame.payloadLength());

        return Payload.TEXT != payload || format.isSafe(encoded.text()) ? encoded :
            Payload.HEX.encode(frame.buffer(), frame.payloadOffset(), frame.payloadLength());
    }
}
