package io.belay.node.runtime;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalFullException;
import io.belay.node.status.NodeErrors;

/**
 * Says when a journal begins to wait for its disk, and when that is over, each once. Of the journal agent's thread.
 */
final class WaitingJournal
{
    private final ChronicleJournal journal;
    private final NodeErrors errors;
    private JournalFullException refusal;

    WaitingJournal(final ChronicleJournal journal, final NodeErrors errors)
    {
        this.journal = journal;
        this.errors = errors;
    }

    /** @return whether it waits now. */
    boolean look()
    {
        final String words = journal.refusal();
        if (null == refusal && null != words)
        {
            refusal = new JournalFullException(words);
            errors.onError(refusal);
        }
        else if (null != refusal && null == words)
        {
            errors.onEnd(refusal, "the journal waits for its disk no more, and goes on");
            refusal = null;
        }

        return null != refusal;
    }
}
