package io.belay.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;

import io.belay.cli.journal.output.Format;
import io.belay.clock.Hlc;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.ShardFinding;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.Line;
import io.belay.support.text.Paragraph;

/** Checks or repairs the shards of a store for {@code belay kv shards --check}, and prints the findings. */
public final class ShardCheckReport
{
    private static final String BROKEN_TRANSACTIONS = "BROKEN_TRANSACTIONS";

    private final boolean isJson;
    private final PrintWriter out;
    private final Line line = Format.JSON.newLine();
    private int repairedCount;
    private long savedCount;
    private Path savedFile;

    private ShardCheckReport(final boolean isJson, final PrintWriter out)
    {
        this.isJson = isJson;
        this.out = out;
    }

    /**
     * Runs the check, and the repair if it is wanted.
     *
     * @return the exit status: 0 if the shards are consistent now, 1 if problems remain, 4 if a market is unreachable, and 6 if
     *         the check is not possible for another reason.
     */
    public static int run(final BelayStore store, final boolean repairs, final boolean isJson, final PrintWriter out)
    {
        return run(store, repairs, isJson, out, "");
    }

    /** @param brokenTransactions what a rebuild has reported about the store's transactions, or an empty string. */
    static int run(
        final BelayStore store, final boolean repairs, final boolean isJson, final PrintWriter out,
        final String brokenTransactions)
    {
        final ShardCheckReport report = new ShardCheckReport(isJson, out);
        final List<ShardFinding> remaining =
            repairs ? store.shards().repair(report::onRepaired, report::save) : store.shards().check();
        remaining.forEach((finding) -> report.print(finding, false));
        final boolean isChecked = remaining.stream().noneMatch((finding) -> finding.kind().preventsCheck());
        final int problemCount = remaining.size() + (brokenTransactions.isEmpty() ? 0 : 1);
        if (!brokenTransactions.isEmpty())
        {
            report.printBrokenTransactions(brokenTransactions);
        }

        report.printSummary(remaining, problemCount, isChecked);

        if (isChecked)
        {
            return 0 == problemCount ? ExitCodes.OK : ExitCodes.NEGATIVE;
        }

        return ShardFinding.Kind.UNREACHABLE == remaining.get(0).kind() ? ExitCodes.UNREACHABLE : ExitCodes.PRECONDITION;
    }

    private void onRepaired(final ShardFinding finding)
    {
        repairedCount++;
        print(finding, true);
    }

    private void print(final ShardFinding finding, final boolean isRepaired)
    {
        if (isJson)
        {
            line.word("finding", finding.kind().name());
            line.text("shard", finding.shard());
            addBytes("from", finding.range().from());
            addBytes("to", finding.range().to());
            line.text("description", finding.description());
            line.text("remedy", finding.remedy());
            line.text("loss", finding.loss());
            line.flag("repairable", finding.isRepairable());
            line.flag("repaired", isRepaired);
            out.println(line.take());
        }
        else
        {
            out.println(finding.kind() + (isRepaired ? " (repaired)" : ""));
            Paragraph.print(out, "  Problem: ", finding.description());
            Paragraph.print(out, finding.isRepairable() ? "  Repair:  " : "  Action:  ", finding.remedy());
            if (!finding.loss().isEmpty())
            {
                Paragraph.print(out, "  Loss:    ", finding.loss());
            }
        }

        out.flush();
    }

    private void printBrokenTransactions(final String description)
    {
        if (isJson)
        {
            line.word("finding", BROKEN_TRANSACTIONS);
            List.of("shard", "from", "to").forEach((name) -> line.text(name, ""));
            line.text("description", description);
            List.of("remedy", "loss").forEach((name) -> line.text(name, ""));
            List.of("repairable", "repaired").forEach((name) -> line.flag(name, false));
            out.println(line.take());
        }
        else
        {
            out.println(BROKEN_TRANSACTIONS);
            Paragraph.print(out, "  Problem: ", description);
        }
    }

    private void addBytes(final String name, final byte[] bytes)
    {
        final String text = EscapedText.textOf(bytes);
        line.text(null == text ? name + "Hex" : name, null == text ? HexFormat.of().formatHex(bytes) : text);
    }

    /** Appends the keys to a file that {@code belay kv import} can read. Its name is printed before any key is deleted. */
    private void save(final List<Item> items)
    {
        final StringBuilder rows = new StringBuilder();
        for (final Item item : items)
        {
            addBytes("key", item.key());
            addBytes("value", item.value());
            line.word("timestamp", Hlc.toString(item.timestamp()));
            if (0 != item.expiry())
            {
                line.word("expiry", Hlc.toString(item.expiry()));
            }

            rows.append(line.take()).append('\n');
        }

        try
        {
            if (null == savedFile)
            {
                savedFile = Files.createTempFile("belay-kv-discarded-", ".jsonl");
                printSavedFile();
            }

            Files.writeString(savedFile, rows, UTF_8, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
            savedCount += items.size();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("the keys of an outdated copy cannot be saved, so it was not deleted: " + ex, ex);
        }
    }

    private void printSavedFile()
    {
        if (isJson)
        {
            line.text("savedFile", savedFile.toString());
        }

        out.println(isJson ? line.take() : "Saving the keys that only an outdated copy has in " + savedFile);
        out.flush();
    }

    private void printSummary(final List<ShardFinding> remaining, final int problemCount, final boolean isChecked)
    {
        if (isJson)
        {
            line.word("result", !isChecked ? "UNKNOWN" : 0 == problemCount ? "CONSISTENT" : "INCONSISTENT");
            line.number("findings", problemCount);
            line.number("repaired", repairedCount);
            line.number("savedKeys", savedCount);
            out.println(line.take());

            return;
        }

        if (savedCount > 0)
        {
            Paragraph.print(out, "", "Keys saved: " + savedCount + ". Review the file, and restore the keys that you need with " +
                "'belay kv import'.");
        }

        final String advice =
            remaining.stream().anyMatch(ShardFinding::isRepairable) ? " Run 'belay kv shards --check --repair'." : "";
        Paragraph.print(out, "", !isChecked ? "The shards could not be checked." :
            problemCount > 0 ? "Problems found: " + problemCount + "." + advice :
            "The shards are consistent: each range has one holder. The check cannot detect lost writes, or a transaction that " +
            "only some of its shards have lost.");
    }
}
