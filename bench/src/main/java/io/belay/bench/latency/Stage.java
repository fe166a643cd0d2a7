package io.belay.bench.latency;

import io.belay.bench.result.HistogramText;
import io.belay.client.Outcome;

/**
 * One stage of an acknowledged append's latency. The two journals work in parallel, so the stages add up to more than the total.
 */
public enum Stage
{
    /** From the scheduled send time until the client received the outcome: the end-to-end latency. */
    TOTAL("total", "due to acknowledged"),
    /** From the scheduled send time until the client appended. A late client or a full window causes this delay. */
    SEND_DELAY("sendDelay", "due to client"),
    /** From the client's append until the owner received it. */
    CLIENT_TO_OWNER("clientToOwner", "client to owner"),
    /** From the owner's receipt until it had written the frame to the WAL stream. */
    OWNER("owner", "owner"),
    /** From the write to the WAL stream until the owner learned that its local journal had fsynced the frame. */
    OWN_JOURNAL("ownJournal", "own journal"),
    /** From the write to the WAL stream until the owner learned that the standby had fsynced the frame. */
    STANDBY("standby", "standby"),
    /** From the owner's sending of the outcome until the client received it. */
    OUTCOME_TO_CLIENT("outcomeToClient", "outcome to client");

    /** Marks an unknown duration. */
    static final long UNKNOWN_NS = -1;

    private final String key;
    private final String label;

    Stage(final String key, final String label)
    {
        this.key = key;
        this.label = label;
    }

    /** Returns the stage's duration, clamped to the histogram range, or {@link #UNKNOWN_NS} if the outcome lacks a timestamp. */
    long timeNs(final Outcome outcome, final long dueNs)
    {
        return switch (this)
        {
            case TOTAL -> between(dueNs, outcome.receiveTimeNs());
            case SEND_DELAY -> between(dueNs, outcome.appendTimeNs());
            case CLIENT_TO_OWNER -> between(outcome.appendTimeNs(), outcome.ownerTimeNs());
            case OWNER -> between(outcome.ownerTimeNs(), outcome.walTimeNs());
            case OWN_JOURNAL -> between(outcome.walTimeNs(), outcome.journalTimeNs());
            case STANDBY -> between(outcome.walTimeNs(), outcome.standbyTimeNs());
            case OUTCOME_TO_CLIENT -> between(outcome.outcomeTimeNs(), outcome.receiveTimeNs());
        };
    }

    /** Returns the difference. An outcome uses 0 for an unknown timestamp. */
    private static long between(final long fromNs, final long toNs)
    {
        return 0 == toNs || 0 == fromNs ? UNKNOWN_NS : Math.min(Math.max(toNs - fromNs, 0), HistogramText.VALUE_NS_MAX);
    }

    /**
     * Returns the name used in JSON and as the tag in the interval log.
     */
    public String key()
    {
        return key;
    }

    /**
     * Returns the display name.
     *
     * @param isSentAtOnce true in a closed loop, where the scheduled send time is the actual send time.
     */
    public String label(final boolean isSentAtOnce)
    {
        return isSentAtOnce ? label.replace("due to ", "sent to ") : label;
    }

    static Stage ofKey(final String key)
    {
        for (final Stage stage : values())
        {
            if (stage.key.equals(key))
            {
                return stage;
            }
        }

        return null;
    }
}
