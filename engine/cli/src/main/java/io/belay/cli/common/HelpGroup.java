package io.belay.cli.common;

/** The groups in which {@code belay --help} and {@code belay help} list the commands, in the order of those lists. */
public enum HelpGroup
{
    SERVICES("Run services"),
    APPEND_AND_READ("Append and read"),
    MONITORING("Monitor"),
    OWNERSHIP("Change ownership"),
    JOURNALS("Inspect journals"),
    BACKUP("Backup and files"),
    KEY_VALUE_STORE("Key-value store"),
    CONFIGURATION("Configuration and set-up"),
    DEMOS("Demos and benchmarks"),
    /** For a plug-in that does not choose a group. None of Belay's own commands may be listed here. */
    OTHER("Other commands"),
    HELP("Help");

    private final String heading;

    HelpGroup(final String heading)
    {
        this.heading = heading;
    }

    public String heading()
    {
        return heading;
    }
}
