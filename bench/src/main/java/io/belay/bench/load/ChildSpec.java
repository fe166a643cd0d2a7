package io.belay.bench.load;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * What a process that loads one system is told at its start.
 *
 * @param system  to be loaded, by its name in the results.
 * @param round   of the run in which it is started, from 1.
 * @param idle    of the load's thread, see {@link Idles}.
 * @param bytes   of the longest request.
 * @param data    an empty directory on the disk that is measured.
 * @param shared  a directory in memory. Both go when the system has ended.
 * @param options of the system.
 * @param pids    of the processes under test that run already.
 */
public record ChildSpec(
    String system, int round, String idle, int bytes, String data, String shared, Map<String, String> options, List<Long> pids)
{
    /** The directory of the media driver, where the system has one beside it. */
    public Path aeron()
    {
        return Path.of(shared, "aeron");
    }

    /** The value of an option, or the standard one. */
    public long number(final String key, final long standard)
    {
        return options.containsKey(key) ? Long.parseLong(options.get(key)) : standard;
    }

    /** The length of requests that carry their number, for a system that takes so many bytes at most. */
    public int bytesUpTo(final int max)
    {
        if (bytes < Long.BYTES || bytes > max)
        {
            throw new LoadException("requests of " + bytes + " bytes are not from 8 to " + max);
        }

        return bytes;
    }
}
