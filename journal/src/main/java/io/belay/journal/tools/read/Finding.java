package io.belay.journal.tools.read;

import java.nio.file.Path;

import io.belay.journal.cycle.CorruptionAdvice;
import io.belay.support.text.Line;

/**
 * A problem that prevents reading further in a journal, with its location.
 *
 * @param kind     the kind of problem.
 * @param file     the file that has the problem.
 * @param offset   byte offset in the file.
 * @param sequence sequence of the entry that is, or should be, at that offset; 0 if no earlier entry could be read.
 * @param what     description of the problem.
 * @param advice   the remedy.
 */
public record Finding(Kind kind, Path file, long offset, long sequence, String what, String advice)
{
    /** The kind of problem. */
    public enum Kind
    {
        /** Data is missing or torn, and it is not yet known whether it was ever fsynced. */
        HOLE,
        /** Data is lost or corrupt. */
        DAMAGE,
        /** The file's format is newer than this version supports. */
        NEWER_FORMAT
    }

    private static final String UPGRADE = "read the journal with the version of Belay that wrote it, or a newer one";

    static Finding hole(final Path file, final long offset, final long sequence, final String what)
    {
        return new Finding(Kind.HOLE, file, offset, sequence, what, CorruptionAdvice.RESTORE);
    }

    public static Finding corruption(final Path file, final long offset, final long sequence, final String what)
    {
        return new Finding(Kind.DAMAGE, file, offset, sequence, what, CorruptionAdvice.RESTORE);
    }

    static Finding newerFormat(final Path file, final long offset, final long sequence, final String what)
    {
        return new Finding(Kind.NEWER_FORMAT, file, offset, sequence, what, UPGRADE);
    }

    /** Returns a finding at the same location that is proven to be data loss. */
    Finding proven(final String proof)
    {
        return corruption(file, offset, sequence, what + "; " + proof);
    }

    /** Returns this finding with the advice for a journal whose repair has been tried. */
    public Finding afterRepair()
    {
        return Kind.NEWER_FORMAT == kind ? this : new Finding(kind, file, offset, sequence, what, CorruptionAdvice.AFTER_REPAIR);
    }

    public void print(final Line line)
    {
        line.text("file", file.toString());
        line.number("offset", offset);
        line.unsigned("sequence", sequence);
        line.text("what", what);
        line.text("advice", advice);
    }

    @Override
    public String toString()
    {
        return file + ": offset " + offset + ", sequence " + Long.toUnsignedString(sequence) + ": " + what;
    }
}
