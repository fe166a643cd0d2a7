package io.belay.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.belay.cli.common.InputPath;
import io.belay.clock.Hlc;
import io.belay.driver.PropertyFile;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Transaction;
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
        "  if KEY = VALUE     aborts unless the key has this value",
        "  if KEY absent      aborts if the key has a value",
        "  get KEY            prints the key and its value, if it has one",
        "  put KEY VALUE      sets the value of the key",
        "  add KEY NUMBER     adds to a decimal value (0 if absent), keeps the TTL,",
        "                     and prints the key and the sum",
        "  del KEY            deletes the key",
        "Enclose a word with spaces in \"quotes\", which allow the escapes \\\" \\\\ \\n \\t.",
        "Lines that begin with # are ignored."},
    footer = {"Exit status: 0 durable, 1 an 'if' is false or 'add' found a non-numeric value,", KvAction.COMMON_EXIT_STATUSES,
        KvWrites.WRITE_EXIT_STATUSES},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvTransaction extends KvAction
{
    private static final Pattern WORD =
        Pattern.compile("\\G\\s*+(?:\"((?:[^\"\\\\]++|\\\\[\"\\\\nt])*+)\"|([^\\s\"]\\S*+))(?!\\S)");

    @Parameters(paramLabel = "STATEMENT", description = "One statement per argument, as in 'if a = 1' 'put a 2'.")
    private List<String> statementArguments;

    @Option(names = "--file", paramLabel = "FILE", converter = InputPath.class, order = 1,
        description = "Reads the statements from this file instead, one per line; - for standard input.")
    private Path file;

    private final List<Item> itemsToPrint = new ArrayList<>();
    /** The original expiry of each key that 'add' has changed and no later 'put' or 'del' has overwritten. */
    private final Map<ByteBuffer, Long> expiries = new HashMap<>();

    /** Aborts the transaction without writing anything. */
    private static final class ConditionFailedException extends RuntimeException
    {
        private static final long serialVersionUID = 1L;

        ConditionFailedException(final String reason)
        {
            super(reason);
        }
    }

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
        final List<Consumer<Transaction>> statements = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++)
        {
            final String text = lines.get(i).strip();
            final String where = (null == statementArguments ? "line " : "statement ") + (i + 1);
            try
            {
                if (!text.isEmpty() && !text.startsWith("#"))
                {
                    statements.add(statement(words(text), where));
                }
            }
            catch (final IllegalArgumentException ex)
            {
                throw new IllegalArgumentException(where + ": " + ex.getMessage() + ". Nothing was done", ex);
            }
        }

        return (store) -> run(store, statements);
    }

    private List<String> words(final String text)
    {
        if (null != file && text.indexOf('\uFFFD') >= 0)
        {
            throw new IllegalArgumentException("the file is neither UTF-8 nor UTF-16: save it in one of these encodings");
        }

        final List<String> words = new ArrayList<>();
        final Matcher word = WORD.matcher(text);
        for (int end = 0; end < text.length(); end = word.end())
        {
            if (!word.find())
            {
                throw new IllegalArgumentException("a quoted word is not closed, is not followed by a space, or contains an " +
                    "unknown escape");
            }

            words.add(null == word.group(1) ? word.group(2) : word.group(1).translateEscapes());
        }

        return words;
    }

    private Consumer<Transaction> statement(final List<String> words, final String where)
    {
        final String verb = words.get(0);
        final String form = verb + ' ' + words.size() + ("if".equals(verb) && words.size() > 2 ? words.get(2) : "");
        if (!Set.of("if 4=", "if 3absent", "get 2", "put 3", "add 3", "del 2").contains(form))
        {
            throw new IllegalArgumentException("invalid statement: expected 'if KEY = VALUE', 'if KEY absent', 'get KEY', 'put " +
                "KEY VALUE', 'add KEY NUMBER' or 'del KEY'; enclose a word with spaces in \"quotes\"");
        }

        final byte[] key = key(words.get(1));
        final String last = words.get(words.size() - 1);
        if ("add".equals(verb))
        {
            final BigDecimal addend = number(last);
            if (null == addend)
            {
                throw new IllegalArgumentException("'" + last + "' is not a decimal number such as 5 or -0.25");
            }

            return (transaction) -> add(transaction, key, addend, where);
        }

        final byte[] value = "if 4=".equals(form) || "put".equals(verb) ? value(last) : null;

        return switch (verb)
        {
            case "if" -> (transaction) -> require(transaction.get(key), key, value, where);
            case "get" -> (transaction) -> Stream.ofNullable(transaction.get(key)).forEach(itemsToPrint::add);
            default -> (transaction) -> write(transaction, key, value);
        };
    }

    /** Puts the value, or deletes the key if the value is null. */
    private void write(final Transaction transaction, final byte[] key, final byte[] value)
    {
        expiries.remove(ByteBuffer.wrap(key));
        if (null == value)
        {
            transaction.delete(key);
        }
        else
        {
            transaction.put(key, value);
        }
    }

    /** Parses a decimal number, or returns null if the text is not one. */
    private static BigDecimal number(final String text)
    {
        return text.matches("[-+]?[0-9]{1,100}(\\.[0-9]{1,100})?") ? new BigDecimal(text) : null;
    }

    private void require(final Item found, final byte[] key, final byte[] expected, final String where)
    {
        if (!Arrays.equals(null == found ? null : found.value(), expected))
        {
            throw new ConditionFailedException(where + " does not hold: key '" + formatKey(key) + "' has " +
                (null == found ? "no value" : null == expected ? "a value" : "a different value"));
        }
    }

    private void add(final Transaction transaction, final byte[] key, final BigDecimal addend, final String where)
    {
        final Item found = transaction.get(key);
        final BigDecimal number = null == found ? BigDecimal.ZERO : number(found.text());
        if (null == number)
        {
            throw new ConditionFailedException(where + " cannot add: the value of key '" + formatKey(key) + "' is not a number");
        }

        final long expiry = expiries.computeIfAbsent(ByteBuffer.wrap(key), (absent) -> null == found ? 0 : found.expiry());
        final long nowMs = Math.max(System.currentTimeMillis(), Hlc.millis(transaction.timestamp()));
        transaction.put(key, number.add(addend).toPlainString().getBytes(UTF_8),
            0 == expiry ? null : Duration.ofMillis(Math.max(1, Hlc.millis(expiry) - nowMs)));
        itemsToPrint.add(transaction.get(key));
    }

    private int run(final BelayStore store, final List<Consumer<Transaction>> statements)
    {
        try
        {
            final long timestamp = store.transaction((transaction) ->
            {
                itemsToPrint.clear();
                expiries.clear();
                statements.forEach((statement) -> statement.accept(transaction));
            });
            itemsToPrint.forEach((item) -> print(item, false, 0));
            timestamp("timestamp", timestamp);
            printLine();

            return ExitCodes.OK;
        }
        catch (final ConditionFailedException ex)
        {
            warn(ex.getMessage() + ". Nothing was done");
            return ExitCodes.NEGATIVE;
        }
    }
}
