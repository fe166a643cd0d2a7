package io.belay.cli.journal.diff;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import io.belay.journal.tools.read.EntryView;
import io.belay.journal.tools.read.LiveWalk;
import io.belay.support.text.Line;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One of two entries that should be identical, with its location.
 *
 * @param file   the journal file that contains the entry.
 * @param offset the entry's offset in the file, in bytes.
 * @param entry  a copy of the entry, which stays valid after the file is closed.
 */
record DiffEntry(Path file, long offset, EntryView entry)
{
    static DiffEntry of(final LiveWalk walk)
    {
        final EntryView found = walk.entry();
        final byte[] bytes = new byte[found.length()];
        found.buffer().getBytes(found.offset(), bytes);

        return new DiffEntry(
            walk.file(), walk.offset(),
            new EntryView().wrap(found.ir(), found.sequence(), new UnsafeBuffer(bytes), 0, bytes.length));
    }

    long position()
    {
        return entry.position();
    }

    /** Describes the difference: first the header fields that differ, then the offset of the first differing byte. */
    String difference(final DiffEntry other)
    {
        final EntryView otherEntry = other.entry;
        final List<String> differences = new ArrayList<>();
        name(differences, "kind", entry.templateId() != otherEntry.templateId());
        name(differences, "epoch", entry.epoch() != otherEntry.epoch());
        name(differences, "txid", entry.txid() != otherEntry.txid());
        name(differences, "hlc", entry.hlc() != otherEntry.hlc());
        name(differences, "length", entry.length() != otherEntry.length());
        differences.add("first at byte " + firstDifference(otherEntry));

        return String.join(", ", differences);
    }

    private static void name(final List<String> differences, final String word, final boolean isDifferent)
    {
        if (isDifferent)
        {
            differences.add(word);
        }
    }

    /**
     * Returns the offset of the first differing byte. The checksum is skipped, because it differs whenever anything else does;
     * its offset is returned only if nothing else differs.
     */
    private int firstDifference(final EntryView otherEntry)
    {
        final int length = Math.min(entry.length(), otherEntry.length());
        int i = 0;
        while (i < length && (isChecksumByte(i) || entry.buffer().getByte(i) == otherEntry.buffer().getByte(i)))
        {
            i++;
        }

        return i < Math.max(entry.length(), otherEntry.length()) ? i : Entry.CRC_OFFSET;
    }

    private static boolean isChecksumByte(final int index)
    {
        return index >= Entry.CRC_OFFSET && index < Entry.PREFIX_LENGTH;
    }

    void print(final Line line, final String name)
    {
        line.beginObject(name);
        line.text("file", file.toString());
        line.number("offset", offset);
        line.unsigned("sequence", entry.sequence());
        line.word("template", "0x" + HexFormat.of().toHexDigits((short)entry.templateId()));
        line.epoch("epoch", entry.epoch());
        line.unsigned("txid", entry.txid());
        line.unsigned("hlc", entry.hlc());
        line.number("length", entry.length());
        line.endObject();
    }
}
