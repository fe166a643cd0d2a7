package io.belay.redis;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;

/**
 * Generates valid and invalid commands whose replies depend neither on timing nor on the version of the server, from Redis 7.0 to
 * Valkey 9. Times to live are either over at once, or long and at least 500 s apart.
 */
final class RandomCommands
{
    /** They lie in all three shards of the sharded store, and on its boundaries. */
    private static final String[] KEYS = { "a", "a:1", "g", "m\0\u00ff", "m [1]", "t", "x\r\n", "z".repeat(500) };
    /** They only hold binary fractions, because Redis computes with long double and the gateway with decimals. */
    private static final String[] FLOAT_KEYS = { "b:float", "y:float" };
    private static final String[] FLOATS = {
        "0", "1", "-1", "0.5", "-0.25", "10.125", "1e3", "5.0E2", "+2", ".5", "3.", "-0", "1.50", "007", "25e-2" };
    private static final String[] BAD_FLOATS = { "", " 1", "1 ", "abc", "1,5", "nan", "inf", "-inf", "1e", "--1", "1.5f", "." };
    private static final String[] INTEGERS = {
        "0", "1", "-1", "7", "10", "-100", "4294967296", "9223372036854775807", "9223372036854775806", "-9223372036854775808",
        "-9223372036854775807" };
    private static final String[] BAD_INTEGERS = {
        "", " 1", "1 ", "+1", "01", "-0", "-", "1.0", "1e3", "0x10", "abc", "1\0", "9223372036854775808",
        "-9223372036854775809" };
    private static final String[] TEXTS = {
        "", "v", "hello world", "\0\u0080\u00ff", "\r\n", "it's \"quoted\" \\", "w".repeat(3000) };
    private static final String[] PATTERNS = {
        "*", "a*", "?", "a:?", "[a-m]*", "[^a]*", "*float", "m \\[1\\]", "m*", "x\r\n", "", "g", "z*z", "\\a", "[gt]", "*:*" };
    private static final String[] TIME_OPTIONS = { "EX", "PX", "EXAT", "PXAT" };

    private final Random random;
    private final long startSeconds = System.currentTimeMillis() / 1000;
    private final Set<Integer> usedTimes = new HashSet<>();
    private final boolean[] isInTransaction = new boolean[2];

    RandomCommands(final Random random)
    {
        this.random = random;
    }

    boolean isInTransaction(final int connection)
    {
        return isInTransaction[connection];
    }

    /** Returns true if a Unix time in milliseconds is one of the absolute expiry times that commands set. */
    boolean isAbsoluteTime(final long ms)
    {
        return List.of(absoluteMs(0), absoluteMs(1), absoluteMs(2)).contains(ms);
    }

    private long absoluteMs(final int index)
    {
        return (startSeconds + 10_000_500L + 30_000_000L * index) * 1000;
    }

    String pattern()
    {
        return pick(PATTERNS);
    }

    List<String> next(final int connection)
    {
        final int choice = random.nextInt(100);
        if (isInTransaction[connection])
        {
            isInTransaction[connection] = choice >= 25;

            return choice < 22 ? List.of("EXEC") : choice < 25 ? List.of("DISCARD") : mutate(command(), 100);
        }

        if (choice < 6)
        {
            isInTransaction[connection] = true;

            return List.of("MULTI");
        }

        if (choice < 11)
        {
            return keys("WATCH");
        }

        return choice < 12 ? List.of(pick("EXEC", "DISCARD", "WATCH")) : mutate(command(), 25);
    }

    /** Sometimes changes the case of the name, removes the last argument, or adds one. */
    private List<String> mutate(final List<String> command, final int rarity)
    {
        final List<String> changed = new ArrayList<>(command);
        changed.set(0, anyCase(command.get(0)));
        final int choice = random.nextInt(rarity);
        if (0 == choice && changed.size() > 1)
        {
            changed.remove(changed.size() - 1);
        }
        else if (1 == choice && !"FLUSHALL".equals(command.get(0)))
        {
            changed.add("extra");
        }

        return changed;
    }

    private List<String> command()
    {
        return switch (random.nextInt(32))
        {
            case 0, 1, 2, 3, 4 -> options(List.of("SET", key(), value()), "NX", "XX", "GET", "KEEPTTL", "PERSIST");
            case 5, 6 -> List.of(pick("GET", "GET", "STRLEN", "TYPE"), anyKey());
            case 7 -> List.of("GETDEL", anyKey());
            case 8, 9 -> options(List.of("GETEX", anyKey()), "PERSIST", "PERSIST", "KEEPTTL");
            case 10 -> List.of(pick("SETNX", "GETSET"), key(), value());
            case 11 -> random.nextBoolean() ?
                List.of("SETEX", key(), time("EX"), value()) : List.of("PSETEX", key(), time("PX"), value());
            case 12 -> keys(pick("DEL", "UNLINK"));
            case 13, 14 -> keys(pick("MGET", "MGET", "EXISTS"));
            case 15 -> pairs(pick("MSET", "MSETNX"));
            case 16, 17 -> List.of(pick("INCR", "DECR"), key());
            case 18 -> List.of(pick("INCRBY", "DECRBY"), key(), integer());
            case 19 -> List.of("INCRBYFLOAT", pick(FLOAT_KEYS), pick(0 == random.nextInt(4) ? BAD_FLOATS : FLOATS));
            case 20 -> List.of("APPEND", key(), value());
            case 21 -> List.of("GETRANGE", anyKey(), index(), index());
            case 22 -> List.of("SETRANGE", key(), pick("0", "1", "2", "9", "300", "-1", "x"), value());
            case 23, 24, 25 -> expire();
            case 26, 27, 28 -> List.of(pick("TTL", "PTTL", "EXPIRETIME", "PEXPIRETIME"), anyKey());
            case 29 -> List.of("PERSIST", anyKey());
            case 30 -> random.nextBoolean() ? List.of("KEYS", pattern()) : List.of("DBSIZE");
            default -> rare();
        };
    }

    private List<String> rare()
    {
        return switch (random.nextInt(9))
        {
            case 0 -> List.of("PING");
            case 1 -> List.of(pick("PING", "ECHO"), value());
            case 2 -> List.of("SELECT", pick("0", "x", "99", "-1"));
            case 3 -> List.of("UNWATCH");
            case 4 -> List.of("NOSUCH", pick("a", "x\r\n", "z".repeat(500)), pick("v", "hello world", ""));
            case 5 -> List.of("SET", pick(FLOAT_KEYS), pick("1.5", "abc", "", " 1", "1e2"));
            case 6 -> List.of("CLIENT", "SETNAME", pick("first", "", "with space"));
            case 7 -> List.of("CLIENT", "GETNAME");
            default -> List.of("FLUSHALL");
        };
    }

    /** Adds up to three options, which are flags or expiry times, and may contradict each other. */
    private List<String> options(final List<String> start, final String... flags)
    {
        final List<String> command = new ArrayList<>(start);
        for (int i = pick(0, 0, 1, 1, 1, 2, 2, 3); i > 0; i--)
        {
            if (random.nextInt(5) < 2)
            {
                final String option = pick(TIME_OPTIONS);
                command.addAll(List.of(anyCase(option), "GETEX".equals(start.get(0)) ? timeOfGetex(option) : time(option)));
            }
            else
            {
                command.add(anyCase(pick(flags)));
            }
        }

        return command;
    }

    private List<String> expire()
    {
        final int kind = random.nextInt(TIME_OPTIONS.length);
        final List<String> command = new ArrayList<>(
            List.of(List.of("EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT").get(kind), anyKey(), time(TIME_OPTIONS[kind])));
        for (int i = pick(0, 0, 1, 1, 1, 2); i > 0; i--)
        {
            command.add(anyCase(pick("NX", "XX", "GT", "LT")));
        }

        return command;
    }

    private String time(final String option)
    {
        final int choice = random.nextInt(20);
        if (choice < 2)
        {
            return pick("0", "-1", "-5000");
        }

        if (choice < 3)
        {
            return option.startsWith("P") ? pick(BAD_INTEGERS) : pick("9223372036854775807", "18446744073709561", "x");
        }

        return futureTime(option);
    }

    /**
     * Versions differ in whether GETEX checks its time if the key does not exist, so it gets only valid ones. SET gets none in
     * the past, because Redis 7.0 would count the expired key in DBSIZE.
     */
    private String timeOfGetex(final String option)
    {
        return option.endsWith("AT") && 0 == random.nextInt(5) ? "1000" : futureTime(option);
    }

    private String futureTime(final String option)
    {
        final long unitsPerSecond = option.startsWith("P") ? 1000 : 1;
        if (option.endsWith("AT"))
        {
            return Long.toString(absoluteMs(random.nextInt(3)) / 1000 * unitsPerSecond);
        }

        int thousands = 1 + random.nextInt(100_000);
        while (!usedTimes.add(thousands))
        {
            thousands++;
        }

        return Long.toString(thousands * 1000L * unitsPerSecond);
    }

    private List<String> keys(final String name)
    {
        final List<String> command = new ArrayList<>(List.of(name));
        for (int i = random.nextInt(3); i >= 0; i--)
        {
            command.add(anyKey());
        }

        return command;
    }

    private List<String> pairs(final String name)
    {
        final List<String> command = new ArrayList<>(List.of(name));
        for (int i = random.nextInt(3); i >= 0; i--)
        {
            command.addAll(List.of(key(), value()));
        }

        return command;
    }

    private String key()
    {
        return pick(KEYS);
    }

    private String anyKey()
    {
        return 0 == random.nextInt(6) ? pick(FLOAT_KEYS) : key();
    }

    private String value()
    {
        return 0 == random.nextInt(3) ? pick(TEXTS) : integer();
    }

    private String integer()
    {
        return pick(0 == random.nextInt(5) ? BAD_INTEGERS : INTEGERS);
    }

    private String index()
    {
        return 0 == random.nextInt(6) ? integer() : Integer.toString(random.nextInt(25) - 12);
    }

    private String anyCase(final String word)
    {
        return 0 == random.nextInt(4) ? word.toLowerCase(Locale.ROOT) : word;
    }

    private String pick(final String... choices)
    {
        return choices[random.nextInt(choices.length)];
    }

    private int pick(final int... choices)
    {
        return choices[random.nextInt(choices.length)];
    }
}
