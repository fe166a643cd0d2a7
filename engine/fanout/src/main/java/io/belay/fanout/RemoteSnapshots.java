package io.belay.fanout;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

import io.belay.transport.ServerConnection;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/**
 * Obtains a snapshot from the first of several servers that can deliver it. Streams and the clock are injected, so this class
 * does not depend on Aeron.
 *
 * @param connector  opens a connection to a server's address.
 * @param clock      a monotonic clock.
 * @param sessionIds supplies random session ids.
 * @param idle       is called after each poll with the amount of work done.
 */
record RemoteSnapshots(Function<String, ServerConnection> connector, NanoClock clock, LongSupplier sessionIds, IntConsumer idle)
{
    /** How often a broken transfer is started again, after the remaining servers have been tried. */
    static final int RETRIES_MAX = 3;

    /** Returns the newest snapshot at the first server that succeeds, or null if that server's node has none. */
    MarketSnapshot newest(final BelayReader.Context context, final String market)
    {
        final Path directory =
            Objects.requireNonNullElseGet(context.temporaryDirectory, () -> Path.of(System.getProperty("java.io.tmpdir")));
        final Queue<String> servers = new ArrayDeque<>(List.of(context.server.split(",", -1)));
        final Map<String, ReaderException> errors = new LinkedHashMap<>();
        boolean isKnownToExist = false;
        int retryCount = 0;
        while (!servers.isEmpty())
        {
            final String server = servers.remove();
            SnapshotDownload download = null;
            try (ServerConnection connection = connector.apply(server))
            {
                download = new SnapshotDownload(connection, sessionIds.getAsLong(), market, directory, clock);
                final MarketSnapshot snapshot = download.run(idle);
                if (null != snapshot || !isKnownToExist)
                {
                    return snapshot;
                }

                errors.put(server, new ReaderException(ReaderException.Code.NO_NODE, "its node has no snapshot of the market"));
            }
            catch (final ReaderException ex)
            {
                if (ReaderException.Code.INTERRUPTED == ex.code())
                {
                    throw ex;
                }

                errors.put(server, ex);
                // After this, another node's lack of a snapshot must not be reported as the market's.
                isKnownToExist |= ReaderException.Code.DAMAGED == ex.code() || (null != download && download.hasFoundSnapshot());
                if (null != download && download.isRetryable() && retryCount < RETRIES_MAX)
                {
                    retryCount++;
                    servers.add(server);
                }
            }
            catch (final IOException ex)
            {
                throw OpenSnapshot.unreadable(market, "it cannot be stored in the temporary directory " + directory + ": " + ex,
                    ex);
            }
            finally
            {
                CloseHelper.quietClose(download);
            }
        }

        throw combine(market, errors);
    }

    /** Lists the error of each server. The code is that of the first error that is more specific than a missing server. */
    private static ReaderException combine(final String market, final Map<String, ReaderException> errors)
    {
        final ReaderException.Code code = errors.values().stream().map(ReaderException::code)
            .filter((each) -> ReaderException.Code.NO_NODE != each).findFirst().orElse(ReaderException.Code.NO_NODE);

        return new ReaderException(code, "no server has delivered the newest snapshot of market '" + market + "'. " +
            errors.entrySet().stream().map((error) -> "Server " + error.getKey() + ": " + error.getValue().getMessage())
                .collect(Collectors.joining(". ")));
    }
}
