package io.belay.cli.kv;

import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.kv.wire.Keys;

/**
 * Parses the statements of {@code belay kv txn}. Keys and values have fixed positions, so they are never taken for options or
 * operators. Not thread-safe.
 */
final class StatementParser
{
    private static final Pattern WORD =
        Pattern.compile("\\G\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|([^\\s\"]\\S*+))(?!\\S)", Pattern.DOTALL);
    private static final Pattern NUMBER = Pattern.compile("[-+]?[0-9]{1,100}(\\.[0-9]{1,100})?");
    private static final Pattern TIMESTAMP = Pattern.compile("0|[0-9]{17,}|[0-9].*Z\\+[0-9]+");

    private final Notation keyNotation;
    private final Notation valueNotation;
    /** The rest of the current statement. */
    private final Deque<Word> words = new ArrayDeque<>();
    /** The forms that the current statement may have, for error messages. */
    private String syntax;

    /** The text of a quoted word excludes the quotes, and still contains its escapes. */
    private record Word(String text, boolean isQuoted)
    {
        byte[] bytes(final Notation notation)
        {
            return (isQuoted ? notation.escaped() : notation).parse(text);
        }
    }

    StatementParser(final Notation keyNotation, final Notation valueNotation)
    {
        this.keyNotation = keyNotation;
        this.valueNotation = valueNotation;
    }

    /** Parses a decimal number, or returns null if the text is not one. */
    static BigDecimal numberOf(final String text)
    {
        return NUMBER.matcher(text).matches() ? new BigDecimal(text) : null;
    }

    /**
     * Parses one statement, and returns the call that it stands for.
     *
     * @throws IllegalArgumentException if the text is not a valid statement.
     */
    Consumer<StatementHandler> parse(final String text)
    {
        split(text.strip());
        syntax = "if, get, put, add, expire or del";
        final Consumer<StatementHandler> statement = switch (next().text())
        {
            case "if" -> parseIf();
            case "get" -> parseGet();
            case "put" -> parsePut();
            case "add" -> parseAdd();
            case "expire" -> parseExpire();
            case "del" -> parseDelete();
            default -> throw invalid();
        };
        if (!words.isEmpty())
        {
            throw invalid();
        }

        return statement;
    }

    private void split(final String text)
    {
        words.clear();
        final Matcher word = WORD.matcher(text);
        for (int end = 0; end < text.length(); end = word.end())
        {
            if (!word.find())
            {
                throw new IllegalArgumentException("a quoted word is not closed, or is not followed by a space");
            }

            words.add(null == word.group(1) ? new Word(word.group(2), false) : new Word(word.group(1), true));
        }
    }

    private Consumer<StatementHandler> parseIf()
    {
        syntax = "'if KEY exists', 'if KEY absent', 'if KEY OP VALUE' or 'if KEY version OP TIMESTAMP', where OP is one of " +
            "= != < <= > >=";
        final byte[] key = nextKey();
        if (accept("exists"))
        {
            return (handler) -> handler.requireExistence(key, true);
        }

        if (accept("absent"))
        {
            return (handler) -> handler.requireExistence(key, false);
        }

        final boolean isVersion = accept("version");
        final Comparison comparison = Comparison.of(next().text());
        if (null == comparison)
        {
            throw invalid();
        }

        if (isVersion)
        {
            final long timestamp = nextTimestamp();
            return (handler) -> handler.requireVersion(key, comparison, timestamp);
        }

        if (Comparison.EQUAL == comparison || Comparison.NOT_EQUAL == comparison)
        {
            final byte[] value = next().bytes(valueNotation);
            return (handler) -> handler.requireValue(key, Comparison.EQUAL == comparison, value);
        }

        final BigDecimal number = nextNumber();

        return (handler) -> handler.requireNumber(key, comparison, number);
    }

    private Consumer<StatementHandler> parseGet()
    {
        syntax = "'get KEY'";
        final byte[] key = nextKey();

        return (handler) -> handler.get(key);
    }

    private Consumer<StatementHandler> parsePut()
    {
        syntax = "'put KEY VALUE [--ttl DURATION | --expire-at TIME | --keep-ttl]'";
        final byte[] key = nextKey();
        final byte[] value = next().bytes(valueNotation);
        final Expiry expiry = words.isEmpty() ? Expiry.NEVER : accept("--keep-ttl") ? Expiry.KEEP : nextExpiry("--expire-at");

        return (handler) -> handler.put(key, value, expiry);
    }

    private Consumer<StatementHandler> parseAdd()
    {
        syntax = "'add KEY NUMBER [--min NUMBER] [--max NUMBER]'";
        final byte[] key = nextKey();
        final BigDecimal addend = nextNumber();
        final BigDecimal leadingMax = nextBound("--max");
        final BigDecimal min = nextBound("--min");
        final BigDecimal max = null != leadingMax ? leadingMax : nextBound("--max");
        if (null != min && null != max && min.compareTo(max) > 0)
        {
            throw new IllegalArgumentException(
                "the lower bound " + min.toPlainString() + " is above the upper bound " + max.toPlainString());
        }

        return (handler) -> handler.add(key, addend, min, max);
    }

    private Consumer<StatementHandler> parseExpire()
    {
        syntax = "'expire KEY --ttl DURATION', 'expire KEY --at TIME' or 'expire KEY --never'";
        final byte[] key = nextKey();
        final Expiry expiry = accept("--never") ? Expiry.NEVER : nextExpiry("--at");

        return (handler) -> handler.expire(key, expiry);
    }

    private Consumer<StatementHandler> parseDelete()
    {
        syntax = "'del KEY'";
        final byte[] key = nextKey();

        return (handler) -> handler.delete(key);
    }

    private Word next()
    {
        if (words.isEmpty())
        {
            throw invalid();
        }

        return words.remove();
    }

    /** Consumes the next word if it is the keyword. */
    private boolean accept(final String keyword)
    {
        final boolean isNext = !words.isEmpty() && keyword.equals(words.element().text());
        if (isNext)
        {
            words.remove();
        }

        return isNext;
    }

    /** Consumes the name of an option if it is next. Its value is then the next word, even if it followed an equals sign. */
    private boolean acceptOption(final String name)
    {
        if (words.isEmpty() || !words.element().text().startsWith(name + '='))
        {
            return accept(name);
        }

        words.addFirst(new Word(words.remove().text().substring(name.length() + 1), false));

        return true;
    }

    private byte[] nextKey()
    {
        return Keys.checked(next().bytes(keyNotation));
    }

    private BigDecimal nextNumber()
    {
        final String text = next().text();
        final BigDecimal number = numberOf(text);
        if (null == number)
        {
            throw new IllegalArgumentException("'" + text + "' is not a decimal number such as 5 or -0.25");
        }

        return number;
    }

    private BigDecimal nextBound(final String option)
    {
        return acceptOption(option) ? nextNumber() : null;
    }

    /** Accepts only exact timestamps, because a wall-clock time or a small number would silently never equal a version. */
    private long nextTimestamp()
    {
        final String text = next().text();
        if (!TIMESTAMP.matcher(text).matches())
        {
            throw new IllegalArgumentException("'" + text + "' is not a version: use a commit timestamp such as " +
                "2026-11-21T09:30:00.125Z+7, or 0 for a key without a value");
        }

        return KvAction.parseTime(text);
    }

    private Expiry nextExpiry(final String timeOption)
    {
        if (acceptOption("--ttl"))
        {
            return Expiry.parseTtl(next().text());
        }

        if (acceptOption(timeOption))
        {
            return Expiry.parseTime(next().text());
        }

        throw invalid();
    }

    private IllegalArgumentException invalid()
    {
        return new IllegalArgumentException(
            "invalid statement: expected " + syntax + "; enclose a word with spaces in \"quotes\"");
    }
}
