package io.belay.driver.seal;

/** The reason that a datagram is rejected. */
public enum Refusal
{
    /** The datagram is not encrypted. */
    PLAIN,
    /** The datagram failed authentication: it was encrypted with an unknown secret, or was modified. */
    FOREIGN,
    /** The datagram is a replay, or is too old for the replay window. */
    REPEATED,
    /** The sender is not yet known, and the send time differs too much from the local clock. */
    STALE,
    /** The datagram is authentic, but the role of its secret does not permit it. */
    FORBIDDEN
}
