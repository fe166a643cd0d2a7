package io.belay.bench.demo;

import io.belay.bench.process.ChildMain;
import io.belay.bench.result.BenchJson;
import io.belay.kv.BelayStore;
import io.belay.kv.Result;
import io.belay.kv.StoreException;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** A client process of the sharded store demo. It makes one transfer after another, until its parent sends it a line. */
public final class TransferClient
{
    /** Leaves the CPUs to the processes that restart. */
    private static final long PAUSE_MS = 200;
    /** The failures that have changed nothing, and after which the next transfer may succeed. */
    private static final Set<Result> TRANSIENT =
        Set.of(Result.CONFLICT, Result.NO_OWNER, Result.NO_STORE, Result.LOCKED, Result.ABORTED);

    private final BelayStore store;
    private final OutputStream log;

    /**
     * The parameters of a client.
     *
     * @param log the path of its {@link TransferLog}.
     */
    record Spec(String name, String store, String driverDirectory, String log, long timeoutMs, long seed)
    {
    }

    public TransferClient(final BelayStore store, final OutputStream log)
    {
        this.store = store;
        this.log = log;
    }

    public static void main(final String[] args) throws InterruptedException
    {
        final Spec spec = BenchJson.ofLine(args[0], Spec.class);
        final BelayStore.Context context = new BelayStore.Context(spec.store()).aeronDirectoryName(spec.driverDirectory())
            .connectTimeoutNs(TimeUnit.MILLISECONDS.toNanos(Demo.TIMEOUT_MS))
            .timeoutNs(TimeUnit.MILLISECONDS.toNanos(spec.timeoutMs()));
        ChildMain.run((parent) ->
        {
            try (BelayStore store = BelayStore.connect(context); OutputStream log = Files.newOutputStream(Path.of(spec.log())))
            {
                final TransferClient client = new TransferClient(store, log);
                final SplittableRandom random = new SplittableRandom(spec.seed());
                for (int number = 1; null == parent.line(PAUSE_MS); number++)
                {
                    final Transfer transfer = Transfer.draw(spec.name() + "-" + number, random);
                    client.write(TransferLog.lineOf(transfer));
                    client.write(client.commit(transfer) ? TransferLog.COMMITTED : TransferLog.FAILED);
                }
            }
        });
    }

    private void write(final String line) throws IOException
    {
        log.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Makes a transfer, and returns whether it has committed. An unknown result is resolved first. */
    public boolean commit(final Transfer transfer) throws IOException
    {
        try
        {
            store.transaction(transfer::apply);

            return true;
        }
        catch (final StoreException ex)
        {
            requireTransient(ex);

            return Result.UNKNOWN == ex.result() && resolveUnknown(ex.command());
        }
    }

    private boolean resolveUnknown(final byte[] command) throws IOException
    {
        write(TransferLog.UNKNOWN);
        while (true)
        {
            try
            {
                return store.resend(command).isDone();
            }
            catch (final StoreException ex)
            {
                requireTransient(ex);
            }
        }
    }

    /** Throws the failure unless a later request may succeed. */
    public static void requireTransient(final StoreException failure)
    {
        if (Result.UNKNOWN != failure.result() && !TRANSIENT.contains(failure.result()))
        {
            throw failure;
        }
    }
}
