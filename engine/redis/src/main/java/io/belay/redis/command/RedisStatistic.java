package io.belay.redis.command;

/** A gauge or a counter of a gateway. Counters begin at 0 when the gateway starts. */
public enum RedisStatistic
{
    CONNECTIONS(false, "Open connections."),
    CONNECTIONS_MAX(false, "The limit of connections."),
    BLOCKED_CONNECTIONS(false, "Connections that wait in XREAD for a frame."),
    MEMORY_BYTES(false, "Memory that requests and replies use."),
    MEMORY_MAX_BYTES(false, "The limit of the memory for requests and replies."),
    UNREACHABLE_SHARDS(false, "Shards of the store at whose owner the gateway reaches no ready replica; 1 until it knows them."),
    CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS(false, "The Unix time at which the TLS certificate in use expires, or 0 without TLS."),
    ACCEPTED_CONNECTIONS(true, "Connections that were accepted."),
    REJECTED_CONNECTIONS(true, "Connections that were rejected at the limit of connections."),
    EVICTED_CONNECTIONS(true, "Connections that were closed at the limit of memory."),
    STALLED_CONNECTIONS(true, "Connections that were closed because they did not log in, finish a request or read in time."),
    PROTOCOL_ERRORS(true, "Connections that were closed because of a malformed request or a TLS error."),
    AUTHENTICATION_FAILURES(true, "Attempts to authenticate with a wrong user name or password."),
    COMMANDS(true, "Commands that were received."),
    ERROR_REPLIES(true, "Commands that were answered with an error."),
    UNAVAILABLE_REPLIES(true, "Commands that failed with TRYAGAIN, because the store or a market was unavailable."),
    UNKNOWN_OUTCOMES(true, "Connections that were closed because the outcome of a write could not be resolved."),
    CONFLICTS(true, "Commands and transactions that were run again because a key that they had read has changed."),
    KEY_WRITES(true, "Commands and transactions that were committed to the store."),
    APPENDED_FRAMES(true, "Frames that XADD has committed."),
    SINGLE_NODE_WRITES(true, "Writes and frames that were acknowledged with the fsync of only one node (W=1)."),
    RECEIVED_BYTES(true, "Bytes of requests."),
    SENT_BYTES(true, "Bytes of replies.");

    private final boolean isCounter;
    private final String help;

    RedisStatistic(final boolean isCounter, final String help)
    {
        this.isCounter = isCounter;
        this.help = help;
    }

    /** Returns true for a number of events, which only grows, and false for a gauge. */
    public boolean isCounter()
    {
        return isCounter;
    }

    /** Returns a sentence that describes the value. */
    public String help()
    {
        return help;
    }
}
