package io.belay.driver.seal;

/** Why a datagram is not taken. */
public enum Refusal
{
    /** It is not sealed. */
    PLAIN,
    /** It was sealed with another secret, or altered. */
    FOREIGN,
    /** It has come before, or is too old to tell. */
    REPEATED,
    /** It is of a sender not heard before, whose clock is far from this one. */
    STALE,
    /** It is authentic, but the role of its secret does not permit it. */
    FORBIDDEN
}
