package io.belay.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Gateway;
import io.belay.runner.Reply;
import io.belay.support.thread.Daemons;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * A process that submits {@link #commands} and records their replies in a file, from which it resumes after a restart. Each line
 * of its standard input allows it to submit that many more commands. It exits when its input ends.
 */
final class ExchangeGateway
{
    static final int COMMAND_COUNT = 20_000;
    /** The file is written after every this many replies, so a killed gateway has lost those that it received since. */
    static final int REPLIES_PER_WRITE = 1_000;
    static final int PRICE_RANGE = 40;

    private static final int WINDOW = 32;
    private static final int REPLIES_PER_LINE = 100;
    private static final int SYMBOL_COUNT = 3;
    private static final int USER_COUNT = 50;
    private static final int LOWEST_PRICE = 1_000;

    private ExchangeGateway()
    {
    }

    /** The arguments are the media driver's directory and the file. */
    public static void main(final String[] args) throws IOException, InterruptedException
    {
        final Semaphore allowed = new Semaphore(0);
        Daemons.create("input", () ->
        {
            new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines()
                .forEach((line) -> allowed.release(Integer.parseInt(line)));
            Runtime.getRuntime().halt(0);
        }).start();

        final Path file = Path.of(args[1]);
        final List<String> commands = commands();
        final List<String> replies = new ArrayList<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
        final Deque<CompletableFuture<Reply>> inFlight = new ArrayDeque<>();
        try (ConcurrentGateway gateway = ConcurrentGateway.connect(new Gateway.Context().aeronDirectoryName(args[0])
            .market(ExchangeCoreTest.MARKET).name("orders").firstSequence(replies.size() + 1L)
            .connectTimeout(Duration.ofMinutes(2)).timeout(Duration.ofMinutes(5))))
        {
            System.out.println("resumed " + replies.size());
            while (replies.size() < commands.size())
            {
                if (inFlight.isEmpty())
                {
                    allowed.acquire();
                    allowed.release();
                }

                while (inFlight.size() < WINDOW && allowed.tryAcquire())
                {
                    inFlight.add(gateway.submit(commands.get(replies.size() + inFlight.size())));
                }

                replies.add(inFlight.remove().join().text());
                if (0 == replies.size() % REPLIES_PER_WRITE)
                {
                    Files.move(Files.write(Path.of(file + ".next"), replies), file, StandardCopyOption.ATOMIC_MOVE);
                }

                if (0 == replies.size() % REPLIES_PER_LINE)
                {
                    System.out.println("replies " + replies.size());
                }
            }
        }
    }

    /** Returns the same commands in every process: symbols, users and deposits, and then orders, moves and cancellations. */
    static List<String> commands()
    {
        final List<String> commands = new ArrayList<>();
        for (int symbol = 1; symbol <= SYMBOL_COUNT; symbol++)
        {
            commands.add("symbol " + symbol);
        }

        for (int user = 1; user <= USER_COUNT; user++)
        {
            commands.add("ADD_USER " + user + " 0 0 0");
            for (int symbol = 1; symbol <= SYMBOL_COUNT; symbol++)
            {
                commands.add("BALANCE_ADJUSTMENT " + user + " " + symbol + " " + commands.size() + " " + (20 * user));
            }

            commands.add("BALANCE_ADJUSTMENT " + user + " " + ExchangeMachine.QUOTE_CURRENCY + " " + commands.size() + " " +
                (50_000 * user));
        }

        final Random random = new Random(1);
        final List<String> orders = new ArrayList<>();
        while (commands.size() < COMMAND_COUNT)
        {
            final int kind = random.nextInt(10);
            final int price = LOWEST_PRICE + random.nextInt(PRICE_RANGE);
            if (kind < 3 && !orders.isEmpty())
            {
                final String recent = orders.get(orders.size() - 1 - random.nextInt(Math.min(orders.size(), 200)));
                commands.add((0 == kind ? "MOVE_ORDER " : "CANCEL_ORDER ") + recent + " " + price);
            }
            else
            {
                final String order =
                    (1 + random.nextInt(USER_COUNT)) + " " + (1 + random.nextInt(SYMBOL_COUNT)) + " " + commands.size();
                orders.add(order);
                commands.add("PLACE_ORDER " + order + " " + price + " " + (1 + random.nextInt(10)) +
                    (random.nextBoolean() ? " BID" : " ASK") + (9 == kind ? " IOC" : " GTC"));
            }
        }

        return commands;
    }
}
