package io.belay.crash.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.stream.Stream;

import io.belay.kv.Batch;
import io.belay.kv.BelayStore;

/**
 * A client in a process of its own: {@code AERON_DIRECTORY ADDRESS...}. For each input line {@code VALUE KEY...} it puts the
 * value into all keys atomically, and prints the commit timestamp. It exits at the end of its input.
 */
public final class ClientProgram
{
    static final String READY = "READY";
    static final String DONE = "DONE ";

    private ClientProgram()
    {
    }

    public static void main(final String[] args) throws IOException
    {
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (BelayStore store = BelayStore.connect(ShardedStore.context(Stream.of(args).toList())))
        {
            System.out.println(READY);
            for (String line = input.readLine(); null != line; line = input.readLine())
            {
                final String[] words = line.split(" ", -1);
                final Batch batch = new Batch();
                Stream.of(words).skip(1).forEach((key) -> batch.put(key, words[0]));
                System.out.println(DONE + store.commit(batch).timestamp());
            }
        }
    }
}
