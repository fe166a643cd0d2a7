package io.belay.journal.cycle;

/**
 * Remedies for the messages about a corrupt journal. An operator who follows them loses no acknowledged data.
 */
public final class CorruptionAdvice
{
    /** The remedy when data is known to be missing or corrupt. */
    public static final String RESTORE =
        "Delete nothing: move the node's directory away and run `belay verify` on it. Run `belay " +
        "verify` on the other node's journal too. If that journal is intact and ends no earlier (verify shows each market's " +
        "last txid), start this node on an empty directory: it resynchronises from the other node, whether it is owner or " +
        "standby, unless retention has deleted the beginning there. Never empty both: if both journals are corrupt, `belay " +
        "export` writes the entries before the corruption. A market with w=1 has no second replica: only a backup of this " +
        "journal can replace the file.";

    /** The remedy when a reader outside the node finds unreadable data, which may or may not be data loss. */
    public static final String RUN_VERIFY =
        "If the node crashed, this may be an incomplete write after its last fsync, which was " +
        "never acknowledged: `belay verify` distinguishes that from data loss, and prints the remedy for a loss.";

    private CorruptionAdvice()
    {
    }
}
