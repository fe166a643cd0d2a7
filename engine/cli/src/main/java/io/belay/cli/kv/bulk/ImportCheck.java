package io.belay.cli.kv.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.ShardMap;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** Reads a whole file before any of it is written, and collects its errors and what the user should know about it. */
public final class ImportCheck
{
    private static final int ERRORS_MAX = 10;

    private final SpaceEstimate space = new SpaceEstimate();
    private final List<String> errors = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final ShardMap map;
    private long badRowCount;
    private long rowCount;
    private long expiredCount;
    private long expiryCount;
    private long fileFingerprint;
    private long rowsFingerprint;

    private ImportCheck(final ShardMap map)
    {
        this.map = map;
    }

    /**
     * @param map      the shards of the store, or null to check only the file.
     * @param progress receives the number of rows read so far.
     */
    public static ImportCheck run(
        final ImportSource source, final ImportOptions options, final ShardMap map, final LongConsumer progress)
        throws IOException
    {
        final ImportCheck check = new ImportCheck(map);
        try
        {
            final RowReader reader = RowReader.open(source, options);
            check.readRows(reader, progress);
            check.checkCompleteness(reader, options);
            check.fileFingerprint = source.fingerprint();
        }
        catch (final BadInputException ex)
        {
            check.errors.add(ex.getMessage());
        }

        return check;
    }

    private void readRows(final RowReader reader, final LongConsumer progress) throws IOException
    {
        final long nowMs = System.currentTimeMillis();
        final DuplicateKeys duplicates = new DuplicateKeys();
        for (Row row = nextGoodRow(reader); null != row; row = nextGoodRow(reader))
        {
            rowCount++;
            rowsFingerprint = RowHash.add(rowsFingerprint + RowHash.of(row.key, row.value, row.expiry) + row.line, row.ttlMs);
            if (row.hasExpired(nowMs))
            {
                expiredCount++;
            }
            else if (null != map && !map.isRoutable(row.key))
            {
                onBadRow(new BadInputException(row.line, "the key " + BadInputException.excerpt(new String(row.key, UTF_8)) +
                    " is UNROUTABLE: it matches a partition rule, but belongs to none of its partitions. Correct the key, or " +
                    "add its partition with 'belay kv partition add'"));
            }
            else
            {
                final long duplicateCount = duplicates.count();
                final boolean isNew = duplicates.add(row);
                space.add(row, null == map ? "" : map.shardOf(row.key), isNew, duplicates.count() > duplicateCount);
                expiryCount += 0 == row.expiry ? 0 : 1;
            }

            progress.accept(rowCount);
        }

        notes.addAll(reader.notes);
        if (duplicates.count() > 0)
        {
            notes.add(duplicates.describe());
        }

        if (expiredCount > 0)
        {
            notes.add("rows that have expired are skipped, and leave their keys as they are. Expired rows: " + expiredCount);
        }

        if (badRowCount > ERRORS_MAX)
        {
            errors.add("further bad rows: " + (badRowCount - ERRORS_MAX));
        }
    }

    private Row nextGoodRow(final RowReader reader) throws IOException
    {
        while (true)
        {
            try
            {
                return reader.next();
            }
            catch (final BadInputException ex)
            {
                onBadRow(ex);
            }
        }
    }

    private void onBadRow(final BadInputException error)
    {
        if (++badRowCount <= ERRORS_MAX)
        {
            errors.add(error.getMessage());
        }
    }

    private void checkCompleteness(final RowReader reader, final ImportOptions options)
    {
        if (reader.isExport && !reader.trailer.hasEnd())
        {
            report(options.allowsTruncated, "the export has no end marker, so it is truncated",
                ": export again, or remove the last line, which may be incomplete, and pass --allow-truncated");
        }
        else if (reader.isExport && errors.isEmpty() && null != reader.trailer.difference())
        {
            report(options.allowsEdited, reader.trailer.difference(), ": pass --allow-edited if that is intended. A " +
                "spreadsheet loses characters unless it saves the file as UTF-8");
        }
        else if (!reader.isExport && errors.isEmpty() && 0 == rowCount)
        {
            errors.add(RowReader.NO_ROWS);
        }
    }

    private void report(final boolean isAllowed, final String finding, final String remedy)
    {
        if (isAllowed)
        {
            notes.add(finding);
        }
        else
        {
            errors.add(finding + remedy);
        }
    }

    /** Returns why the file cannot be imported; empty if it can. */
    public List<String> errors()
    {
        return errors;
    }

    public List<String> notes()
    {
        return notes;
    }

    public SpaceEstimate space()
    {
        return space;
    }

    public long rowCount()
    {
        return rowCount;
    }

    public long expiredCount()
    {
        return expiredCount;
    }

    /** Returns whether a row has an expiry that has not passed. */
    public boolean hasExpiries()
    {
        return expiryCount > 0;
    }

    /** Identifies the bytes of the file. */
    long fileFingerprint()
    {
        return fileFingerprint;
    }

    /** Identifies the rows, which also depend on the options. */
    long rowsFingerprint()
    {
        return rowsFingerprint;
    }
}
