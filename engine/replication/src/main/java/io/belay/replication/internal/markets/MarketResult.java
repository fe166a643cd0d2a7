package io.belay.replication.internal.markets;

import io.belay.journal.internal.markets.MarketRecord;
import io.belay.sbe.client.CommandCode;

import java.util.List;

/**
 * The result of a command that creates, closes, deletes or lists markets.
 *
 * @param code {@code REFUSED} if nothing was changed; {@code FAILED} if the command may still take effect, and can be repeated.
 * @param text the reason, unless the command is done.
 */
public record MarketResult(CommandCode code, String text, List<Row> rows)
{
    /**
     * One market, as this node knows it.
     *
     * @param owner       the current owner, or empty.
     * @param standby     the current standby, or empty.
     * @param lastTxid    the last committed txid, or -1 if this node is not the live owner.
     * @param unconfirmed the nodes that are not known to have stored this state.
     * @param problem     why the market does not work at this node, or empty.
     */
    public record Row(
        String name, MarketRecord.State state, String owner, String standby, long lastTxid, List<String> unconfirmed,
        String problem)
    {
    }

    public static MarketResult done(final List<Row> rows)
    {
        return new MarketResult(CommandCode.DONE, "", rows);
    }

    public static MarketResult refused(final String reason)
    {
        return new MarketResult(CommandCode.REFUSED, reason, List.of());
    }

    public static MarketResult failed(final String reason)
    {
        return new MarketResult(CommandCode.FAILED, reason, List.of());
    }
}
