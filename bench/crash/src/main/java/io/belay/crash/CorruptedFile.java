package io.belay.crash;

import java.nio.file.Path;
import java.util.regex.Pattern;

import io.belay.node.cli.ExitCodes;

/**
 * Tracks the one journal file that a fault has corrupted. A reader may exit with a corruption error for this file and for no
 * other. A reader that started before the file was replaced may still encounter it afterwards.
 */
final class CorruptedFile
{
    /** The error that a reader gets when the disk loses power during a read. */
    private static final String DISK_GONE = "Input/output error";

    private Pattern onDisk;
    private Pattern open;

    /**
     * Records that a byte of the file is being corrupted. A starting node may move the file to another directory of its journal.
     */
    void begin(final Path journal, final Path file)
    {
        onDisk = Pattern.compile(Pattern.quote(journal + "/") + "\\w+" + Pattern.quote("/" + file.getFileName() + " "));
        open = onDisk;
    }

    /** Records that the journal has been repaired or replaced. */
    void end()
    {
        onDisk = null;
    }

    /** Records that a reader is starting. */
    void onReader()
    {
        open = onDisk;
    }

    /** Returns whether the corrupted file, or a power cut, explains a reader's exit. */
    boolean explains(final int exitCode, final String lastOutput)
    {
        return ExitCodes.CORRUPTION == exitCode &&
            (lastOutput.contains(DISK_GONE) || (null != open && open.matcher(lastOutput).find()));
    }
}
