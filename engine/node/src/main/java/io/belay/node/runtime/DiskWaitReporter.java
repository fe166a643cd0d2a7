package io.belay.node.runtime;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalFullException;
import io.belay.node.status.NodeErrors;

/**
 * Reports once when the journal starts waiting for its disk, and once when it resumes. Confined to the journal agent's thread.
 */
final class DiskWaitReporter
{
    private final ChronicleJournal journal;
    private final NodeErrors errors;
    private JournalFullException refusal;

    DiskWaitReporter(final ChronicleJournal journal, final NodeErrors errors)
    {
        this.journal = journal;
        this.errors = errors;
    }

    /** Reports any change, and returns whether the journal is currently waiting. */
    boolean poll()
    {
        final String reason = journal.refusal();
        if (null == refusal && null != reason)
        {
            refusal = new JournalFullException(reason);
            errors.onError(refusal);
        }
        else if (null != refusal && null == reason)
        {
            errors.onCleared(refusal, "the journal is no longer waiting for its disk, and has resumed");
            refusal = null;
        }

        return null != refusal;
    }
}
