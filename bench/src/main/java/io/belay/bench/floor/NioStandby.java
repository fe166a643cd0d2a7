package io.belay.bench.floor;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.ChildMain;

/**
 * The standby process of the {@link NioPair}. It writes all received records at once, fsyncs them, and responds with the number
 * of durable records.
 * <p>
 * The process prints {@code READY} with the port that it listens on, serves one connection, and exits when its parent does.
 */
public final class NioStandby
{
    private final SocketChannel socket;
    private final RecordStore file;
    private final int recordBytes;
    private final ByteBuffer arrived = ByteBuffer.allocateDirect(NioPair.BATCH_BYTES);
    private final ByteBuffer answer = ByteBuffer.allocateDirect(Long.BYTES);
    private long durable;

    private NioStandby(final SocketChannel socket, final RecordStore file, final int recordBytes)
    {
        this.socket = socket;
        this.file = file;
        this.recordBytes = recordBytes;
    }

    /**
     * Runs the standby.
     *
     * @param args the file's path, the file length and the record length in bytes, whether old records are retained, and the
     *             address to listen on.
     */
    public static void main(final String[] args) throws InterruptedException
    {
        ChildMain.run((parent) -> listen(args));
    }

    private static void listen(final String[] args) throws IOException
    {
        try (RecordStore file = RecordStore.create(Path.of(args[0]), Long.parseLong(args[1]), Boolean.parseBoolean(args[3]));
            ServerSocketChannel server = ServerSocketChannel.open())
        {
            server.bind(new InetSocketAddress(args[4], 0));
            System.out.println(ChildMain.READY + ((InetSocketAddress)server.getLocalAddress()).getPort());
            try (SocketChannel socket = server.accept())
            {
                socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
                new NioStandby(socket, file, Integer.parseInt(args[2])).serve();
            }
        }
    }

    private void serve() throws IOException
    {
        while (socket.read(arrived) >= 0)
        {
            final int records = arrived.position() / recordBytes;
            if (records > 0)
            {
                persist(records);
                acknowledge();
            }
        }
    }

    private void persist(final int records)
    {
        final int length = records * recordBytes;
        final int end = arrived.position();
        for (int i = 0; i < records; i++)
        {
            if (arrived.getLong(i * recordBytes) != durable + i)
            {
                throw new LoadException("record " + arrived.getLong(i * recordBytes) + " is out of order; expected record " +
                    (durable + i));
            }
        }

        file.append(arrived.position(0).limit(length));
        file.sync();
        durable += records;
        arrived.limit(end).position(length);
        arrived.compact();
    }

    private void acknowledge() throws IOException
    {
        answer.clear().putLong(durable).flip();
        while (answer.hasRemaining())
        {
            socket.write(answer);
        }
    }
}
