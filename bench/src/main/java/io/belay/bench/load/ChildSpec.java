package io.belay.bench.load;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The parameters of a child process that generates load for one system.
 *
 * @param system  the system's name in the results.
 * @param round   the round in which the process starts, from 1.
 * @param idle    the load thread's idle strategy; see {@link LoadIdleStrategies}.
 * @param bytes   the length of the longest request.
 * @param data    an empty directory on the measured disk.
 * @param shared  a directory in shared memory. Both directories are deleted when the system stops.
 * @param options system-specific options.
 * @param pids    the processes under test that are already running.
 */
public record ChildSpec(
    String system, int round, String idle, int bytes, String data, String shared, Map<String, String> options, List<Long> pids)
{
    /** Returns the directory of the media driver, for systems that use one. */
    public Path aeron()
    {
        return Path.of(shared, "aeron");
    }

    /** Returns the value of a numeric option, or the given default. */
    public long number(final String key, final long standard)
    {
        return options.containsKey(key) ? Long.parseLong(options.get(key)) : standard;
    }

    /** Returns the request length, after checking that it can hold the 8-byte id and does not exceed the system's maximum. */
    public int bytesUpTo(final int max)
    {
        if (bytes < Long.BYTES || bytes > max)
        {
            throw new LoadException("request size is " + bytes + " bytes, but must be from 8 to " + max);
        }

        return bytes;
    }
}
