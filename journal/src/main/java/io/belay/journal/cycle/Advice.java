package io.belay.journal.cycle;

/**
 * Remedies for the messages about a corrupt journal. An operator who follows them loses no acknowledged data.
 */
public final class Advice
{
    /** The remedy when data is known to be missing or corrupt. */
    public static final String SAVE = "Delete nothing: move the node's directory away and run `belay verify` on it. " +
        "Run `belay verify` on the other node's journal, too; when that one is whole and ends no earlier (it shows " +
        "each market's last txid), start this node on an empty directory: it is filled again from there, whether it " +
        "owns markets or stands by, unless retention has deleted the beginning there. Never empty both: when both " +
        "are damaged, `belay export` writes what each holds before the damage. A market with w=1 has no second " +
        "copy: there only a backup of this very journal can take the file's place.";

    /** The remedy when a reader outside the node finds unreadable data, which may or may not be data loss. */
    public static final String JUDGE = "Where a node has died this may be a rest behind its last sync, which was " +
        "promised to nobody: `belay verify` tells that from a loss, and what to do about one.";

    private Advice()
    {
    }
}
