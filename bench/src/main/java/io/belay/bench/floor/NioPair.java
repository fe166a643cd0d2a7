package io.belay.bench.floor;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.Target;
import io.belay.bench.network.Hosts;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LineProtocol;
import io.belay.bench.result.Goals;
import io.belay.journal.JournalConfig;
import io.belay.support.child.ChildProcess;
import org.agrona.CloseHelper;

/**
 * A minimal log that is durable on two sides: two single-threaded processes with one TCP connection and one preallocated file
 * each. The owner sends the pending records in one write, appends them to its file, and fsyncs while the standby does the same.
 * The standby responds with a cumulative count. There is no record format, and there are no checksums, epochs or readers.
 */
final class NioPair implements Target
{
    /** Maximum batch length, and the size of each side's buffer. */
    static final int BATCH_BYTES = 1 << 20;

    private static final long FILE_BYTES = 256L << 20;
    private static final long KEPT_FILE_BYTES = JournalConfig.CYCLE_BYTES_DEFAULT;
    private static final long SELECT_NS_MIN = 1_000_000;
    private static final long READY_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(120);

    private final Map<String, String> settings = new LinkedHashMap<>();
    private final int recordBytes;
    private final Hosts hosts;
    private final CompletionListener listener;
    private final ByteBuffer batch = ByteBuffer.allocateDirect(BATCH_BYTES);
    private final ByteBuffer answer = ByteBuffer.allocateDirect(Long.BYTES);
    private RecordStore file;
    private ChildProcess standby;
    private SocketChannel socket;
    private Selector answers;
    private long sent;
    private long standbyDurable;
    private long answered;

    /**
     * Prepares both files, starts the standby process and connects to it. The option {@code file.bytes} sets the length of each
     * file.
     */
    NioPair(final ChildSpec spec, final CompletionListener listener)
    {
        this.listener = listener;
        hosts = Hosts.of(spec.options());
        recordBytes = spec.bytesUpTo(BATCH_BYTES);
        final boolean keepsData = Goals.KEEPING_PAIR.equals(spec.system());
        final long fileBytes = spec.number("file.bytes", keepsData ? KEPT_FILE_BYTES : FILE_BYTES);
        settings.put("record", recordBytes + " bytes");
        settings.put("files", keepsData ?
            (fileBytes >> 20) + " MiB each, allocated ahead by fallocate, never overwritten" :
            "one a side, " + (fileBytes >> 20) + " MiB, zero-filled in 4 KiB writes and synced before");
        settings.put("sync", "FileChannel.force(false) once a batch, both sides at the same time");
        settings.put("batch", "what has gathered, " + (BATCH_BYTES >> 10) + " KiB at most");
        settings.put("network", "SocketChannel, TCP_NODELAY, direct buffers");
        settings.put("waiting", "standby blocks in read, owner until it has answered");
        start(Path.of(spec.data()), fileBytes, keepsData);
    }

    private void start(final Path directory, final long fileBytes, final boolean keepsData)
    {
        try
        {
            DiskSpaceCheck.require(directory, 2 * fileBytes);
            final List<String> command = JavaCommand.ofThisProcess().running(NioStandby.class, List.of(
                directory.resolve("pair-standby.dat").toString(), Long.toString(fileBytes), Integer.toString(recordBytes),
                Boolean.toString(keepsData), hosts.address(1)));
            standby = LineProtocol.start("standby of the NIO pair", hosts.command(1, command));
            file = RecordStore.create(directory.resolve("pair-owner.dat"), fileBytes, keepsData);
            final int port = Integer.parseInt(LineProtocol.await(standby, ChildMain.READY, READY_TIMEOUT_NS));
            socket = SocketChannel.open(new InetSocketAddress(hosts.address(1), port));
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            socket.configureBlocking(false);
            answers = Selector.open();
            socket.register(answers, SelectionKey.OP_READ);
        }
        catch (final IOException ex)
        {
            close();
            throw new LoadException("the NIO pair failed to start: " + ex.getMessage(), ex);
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    @Override
    public Map<String, String> settings()
    {
        return settings;
    }

    @Override
    public boolean send(final long id)
    {
        final int position = batch.position();
        if (batch.remaining() < recordBytes)
        {
            return false;
        }

        batch.putLong(position, id);
        batch.position(position + recordBytes);

        return true;
    }

    @Override
    public int poll()
    {
        try
        {
            return flush() + answer();
        }
        catch (final IOException ex)
        {
            throw new LoadException("the NIO pair failed: " + ex.getMessage(), ex);
        }
    }

    /** Sends the batch to the standby before writing it locally, so that both fsyncs run in parallel. */
    private int flush() throws IOException
    {
        final int records = batch.position() / recordBytes;
        if (records > 0)
        {
            batch.flip();
            while (batch.hasRemaining())
            {
                socket.write(batch);
            }

            file.append(batch.rewind());
            file.sync();
            batch.clear();
            sent += records;
        }

        return records;
    }

    /** Blocks until the standby responds or the timeout expires. */
    @Override
    public void await(final long timeoutNs)
    {
        if (timeoutNs < SELECT_NS_MIN)
        {
            Target.super.await(timeoutNs);

            return;
        }

        try
        {
            answers.select((key) -> {}, timeoutNs / SELECT_NS_MIN);
        }
        catch (final IOException ex)
        {
            throw new LoadException("the NIO pair failed: " + ex.getMessage(), ex);
        }
    }

    private int answer() throws IOException
    {
        int read = socket.read(answer);
        while (read > 0 && !answer.hasRemaining())
        {
            standbyDurable = answer.getLong(0);
            answer.clear();
            read = socket.read(answer);
        }
        if (read < 0)
        {
            throw new IOException("the standby closed the connection");
        }

        final long durable = Math.min(sent, standbyDurable);
        final int count = (int)(durable - answered);
        while (answered < durable)
        {
            listener.onCompleted(answered++);
        }

        return count;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(answers, socket, standby, file);
    }
}
