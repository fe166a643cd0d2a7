package io.belay.cli.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.belay.cli.common.InputPath;
import io.belay.driver.PropertyFile;
import io.belay.kv.Answer;
import io.belay.kv.BelayStore;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Runs statements as one transaction. */
@Command(
    name = "txn",
    description = {
        "Runs statements as one transaction: all of them take effect at one timestamp, or none does. The transaction is " +
            "retried automatically if another client changes data that it has read.",
        "  if KEY = VALUE     aborts unless the key has these bytes; != is the opposite",
        "  if KEY < NUMBER    aborts unless the value is a lower decimal; also <=, >, >=",
        "  if KEY exists      aborts if the key has no value",
        "  if KEY absent      aborts if the key has a value",
        "  if KEY version = TIMESTAMP",
        "                     compares the key's commit timestamp, which is 0 if it has",
        "                     no value; also !=, <, <=, >, >=",
        "  get KEY            prints the key and its value, if it has one",
        "  put KEY VALUE [--ttl DURATION | --expire-at TIME | --keep-ttl]",
        "                     sets the value of the key",
        "  add KEY NUMBER [--min NUMBER] [--max NUMBER]",
        "                     adds to a decimal value (0 if absent), keeps the TTL,",
        "                     and prints the key and the sum; aborts if out of bounds",
        "  expire KEY --ttl DURATION | --at TIME | --never",
        "                     changes the expiry of the key, if it has a value",
        "  del KEY            deletes the key",
        "Enclose a word with spaces in \"quotes\", which allow the escapes \\\" \\\\ \\n \\r \\t \\xHH and \\uHHHH. Lines that " +
            "begin with # are ignored."},
    footer = {"Exit status: 0 durable, 1 an 'if' is false, or 'add' found a non-numeric value", "or exceeded a bound,",
        KvAction.COMMON_EXIT_STATUSES, KvWrites.WRITE_EXIT_STATUSES, KvWrites.FORMAT_EXIT_STATUS, KvAction.SHARD_EXIT_STATUS},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvTransaction extends KvAction
{
    @Parameters(paramLabel = "STATEMENT", description = "One statement per argument, as in 'if a = 1' 'put a 2'.")
    private List<String> statementArguments;

    @Option(names = "--file", paramLabel = "FILE", converter = InputPath.class, order = 1,
        description = "Reads the statements from this file instead, one per line; - for standard input.")
    private Path file;

    /** The latest attempt. After the commit, it is the one that has committed. */
    private StatementExecutor attempt;

    @Override
    boolean isSingleWrite()
    {
        return true;
    }

    @Override
    Action prepare() throws IOException
    {
        if ((null == statementArguments) == (null == file))
        {
            throw new ParameterException(spec.commandLine(), "give the statements either as arguments or with --file");
        }

        final List<String> lines = null != statementArguments ? statementArguments : PropertyFile.decode(KvWrites.contentOf(file))
            .lines().toList();
        final StatementParser parser = new StatementParser(keyNotation(), valueNotation());
        final Map<String, Consumer<StatementHandler>> statements = new LinkedHashMap<>();
        for (int i = 0; i < lines.size(); i++)
        {
            final String text = lines.get(i).strip();
            if (!text.isEmpty() && !text.startsWith("#"))
            {
                final String location = (null == statementArguments ? "line " : "statement ") + (i + 1);
                statements.put(location, parse(parser, text, location));
            }
        }

        return (store) -> run(store, statements);
    }

    private Consumer<StatementHandler> parse(final StatementParser parser, final String text, final String location)
    {
        if (null != file && text.indexOf('\uFFFD') >= 0)
        {
            throw new IllegalArgumentException(
                location + ": the file is neither UTF-8 nor UTF-16: save it in one of these encodings. Nothing was done");
        }

        try
        {
            return parser.parse(text);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException(location + ": " + ex.getMessage() + ". Nothing was done", ex);
        }
    }

    private int run(final BelayStore store, final Map<String, Consumer<StatementHandler>> statementsByLocation)
    {
        try
        {
            final Answer answer = store.commitTransaction((transaction) ->
            {
                attempt = new StatementExecutor(store, transaction, this::formatKey);
                statementsByLocation.forEach(attempt::execute);
            });
            attempt.itemsToPrint().forEach((item) -> print(item, false, 0));
            timestamp("timestamp", answer.timestamp());
            if (attempt.hasWritten())
            {
                reportW(answer);
            }

            printLine();

            return ExitCodes.OK;
        }
        catch (final StatementExecutor.ConditionFailedException ex)
        {
            // The store has confirmed that the data was current. Otherwise it would have thrown a StoreException instead.
            warn(ex.getMessage() + ". Nothing was done");
            return ExitCodes.NEGATIVE;
        }
    }
}
