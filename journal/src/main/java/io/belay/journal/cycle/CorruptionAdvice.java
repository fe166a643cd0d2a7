package io.belay.journal.cycle;

/**
 * Remedies for the messages about a corrupt journal. An operator who follows them loses no acknowledged data.
 */
public final class CorruptionAdvice
{
    /** The warning that accompanies every report of damage. */
    public static final String KEEP = "Delete nothing, and keep the node's directory in place: it may be the only copy.";

    /** The remedy when data is known to be missing or corrupt. */
    public static final String RESTORE = KEEP + " A running node repairs its sealed files from the other node or the cold " +
        "tier. For a stopped node, `belay verify` shows the damage, and `belay verify --repair` repairs it. If that fails, " +
        "follow the runbook \"Disk corrupt\". A market with w=1 has no second replica: only a backup can replace its entries.";

    /** The remedy for damage that remains after a repair. */
    public static final String AFTER_REPAIR = KEEP + " The runbook \"Disk corrupt\" says how to replace the journal from a " +
        "complete replica, or to restore it from a backup.";

    /** The remedy when a reader outside the node finds unreadable data, which may or may not be data loss. */
    public static final String RUN_VERIFY =
        "If the node crashed, this may be an incomplete write after its last fsync, which was " +
        "never acknowledged: `belay verify` distinguishes that from data loss, and prints the remedy for a loss.";

    private CorruptionAdvice()
    {
    }
}
