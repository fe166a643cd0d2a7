package io.belay.runner;

import io.belay.support.api.PublicApi;

/** Why a {@link Session} has ended. */
@PublicApi
public enum CloseReason
{
    /** The gateway was closed. */
    CLOSED,
    /** The primary has heard nothing from the gateway for its {@linkplain Gateway.Context#sessionTimeout session timeout}. */
    TIMEOUT,
    /** A later gateway with the same name has connected. Its session opens next. */
    REPLACED,
    /** The state machine has called {@link Step#close}. */
    TERMINATED,
    /** The session had no timeout, and was the least recently used one when the table of gateways was full. */
    EVICTED
}
