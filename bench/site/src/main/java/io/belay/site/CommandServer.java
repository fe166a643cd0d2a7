package io.belay.site;

import io.belay.bench.result.BenchJson;
import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Change;
import io.belay.client.MarketReport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Runs the operator commands on standard input at the local node. A node accepts them only from its own machine, and there is no
 * CPU time for a process per command, so this is a thread in the matching engine's process.
 */
final class CommandServer
{
    static final String RESPONSE = "RESPONSE ";
    static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private final String driverDirectory;
    private BelayClient client;

    enum Command
    {
        CREATE, CLOSE, DELETE, LIST,
        /** Takes a market and a node. Repeat it until it is done. */
        MOVE
    }

    record Request(long id, Command command, List<String> names)
    {
    }

    record Response(Request request, MarketReport report)
    {
    }

    CommandServer(final String driverDirectory)
    {
        this.driverDirectory = driverDirectory;
    }

    static MarketReport failed(final String text)
    {
        return new MarketReport(Change.Ending.FAILED, text, List.of());
    }

    void run()
    {
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().map((line) -> BenchJson.ofLine(line, Request.class))
            .forEach((request) -> System.out.println(RESPONSE + BenchJson.line(new Response(request, execute(request)))));
    }

    MarketReport execute(final Request request)
    {
        try
        {
            if (null == client)
            {
                client = BelayClient.connect(
                    new BelayClient.Context().aeronDirectoryName(driverDirectory).idleStrategy(new SleepingMillisIdleStrategy()));
            }

            return switch (request.command())
            {
                case CREATE -> client.operator().createMarkets(request.names(), TIMEOUT_NS);
                case CLOSE -> client.operator().closeMarkets(request.names(), TIMEOUT_NS);
                case DELETE -> client.operator().deleteMarkets(request.names(), false, TIMEOUT_NS);
                case LIST -> client.operator().listMarkets(request.names(), TIMEOUT_NS);
                case MOVE -> move(request.names().get(0), request.names().get(1));
            };
        }
        catch (final BelayException ex)
        {
            CloseHelper.quietClose(client);
            client = null;

            return failed(ex.getMessage());
        }
    }

    private MarketReport move(final String market, final String node)
    {
        if (client.operator().listMarkets(List.of(market), TIMEOUT_NS).markets().stream()
            .noneMatch((each) -> node.equals(each.standby())))
        {
            final Change assignment = client.operator().assign(market, node, false, false, TIMEOUT_NS);
            if (!assignment.isDone())
            {
                return failed(assignment.text());
            }
        }

        final Change handover = client.operator().handOver(market, node, TIMEOUT_NS);

        return new MarketReport(handover.ending(), handover.text(), List.of());
    }
}
