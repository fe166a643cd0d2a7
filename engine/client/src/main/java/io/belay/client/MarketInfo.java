package io.belay.client;

import io.belay.support.api.PublicApi;

import java.util.List;

/**
 * One market of a {@link MarketReport}, as the responding node knows it. Immutable.
 *
 * @param name        the market's name.
 * @param state       how far the market has advanced.
 * @param owner       the name of the current owner; empty if there is none, or it is unknown.
 * @param standby     the name of the current standby; empty if there is none, or it is unknown.
 * @param lastTxid    the last committed txid, which is final after a close; -1 if the node is not the live owner.
 * @param unconfirmed the names of the nodes that are not known to have stored this state.
 * @param problem     why the market does not work at the node; otherwise empty.
 */
@PublicApi
public record MarketInfo(
    String name, State state, String owner, String standby, long lastTxid, List<String> unconfirmed, String problem)
{
    /** The states, in the only order in which a market passes through them. */
    public enum State
    {
        /** The market accepts appends. */
        OPEN,
        /** The market refuses appends, and can be read. */
        CLOSED,
        /** The market is gone, and its name cannot be used again. */
        DELETED
    }

    static MarketInfo of(final List<String> row)
    {
        return new MarketInfo(row.get(0), State.valueOf(row.get(1)), row.get(2), row.get(3), Long.parseLong(row.get(4)),
            row.get(6).isEmpty() ? List.of() : List.of(row.get(6).split(",", -1)), row.get(5));
    }
}
