package io.belay.kv.state;

import org.agrona.DirectBuffer;

/** Observes the keys that commands write. It sees no duplicate or rejected commands, no expiries and no imports of a move. */
@FunctionalInterface
public interface WriteListener
{
    /** @param key valid only during the call. */
    void onWrite(DirectBuffer key, int valueLength);
}
