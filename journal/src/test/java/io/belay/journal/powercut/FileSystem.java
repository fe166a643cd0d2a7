package io.belay.journal.powercut;

import java.io.IOException;
import java.nio.file.Path;

/** A type of file system that supports an immediate shutdown. */
enum FileSystem
{
    EXT4("ext4", "-F"),
    XFS("xfs", "-f");

    private final String label;
    private final String force;

    FileSystem(final String label, final String force)
    {
        this.label = label;
        this.force = force;
    }

    /** Returns the kernel's name for this file system. */
    String label()
    {
        return label;
    }

    String program()
    {
        return "mkfs." + label;
    }

    void format(final Path image) throws IOException
    {
        Command.run(program(), "-q", force, image.toString());
    }
}
