package io.belay.node.runtime;

import java.util.stream.Stream;

import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;

/**
 * Whether a node may store batches in their compact form, and if not, why. The codes are published in a counter and must not
 * change.
 */
public enum BatchStorage
{
    /** The node is not running, or runs a version that does not report this state. */
    UNKNOWN(0, "unknown"),
    ALLOWED(1, "allowed"),
    DISABLED(2, "off: belay.journal.batches is NEVER"),
    STARTING(3, "off: waiting for local readers to reconnect"),
    OLD_READER(4, "off: a local reader of an earlier version was attached in the last " + BatchGate.HOLD_DAYS + " days"),
    CHECK_FAILED(5, "off: the check for local readers failed; see the node's log");

    final int code;
    private final String description;

    BatchStorage(final int code, final String description)
    {
        this.code = code;
        this.description = description;
    }

    public static BatchStorage of(final NodeStatus status)
    {
        final long code = status.value(NodeField.BATCH_STORAGE);

        return Stream.of(values()).filter((state) -> state.code == code).findFirst().orElse(UNKNOWN);
    }

    /** Returns the line for the log and for {@code belay status}. */
    public String line()
    {
        return "stored batches " + description;
    }
}
