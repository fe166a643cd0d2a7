package io.belay.runner;

import io.belay.support.api.PublicApi;

/**
 * One connection of a {@link Gateway} to the state machine. It outlasts failovers, and is the same at every replica. Immutable.
 *
 * @param id        the txid at which the session was opened; 0 for the commands that the primary submits itself.
 * @param gateway   the gateway's {@linkplain Gateway.Context#name name}; empty for an anonymous gateway, and for the primary.
 * @param principal the name of the client secret with which the gateway has connected, as the node has authenticated it, or
 *                  {@code append} for a secret without a name. Empty if the gateway runs on a node's machine, has a node's secret
 *                  or none, or is of version 0.3. Do not grant an empty principal more rights than others.
 */
@PublicApi
public record Session(long id, String gateway, String principal)
{
    static final Session PRIMARY = new Session(0, "", "");
}
