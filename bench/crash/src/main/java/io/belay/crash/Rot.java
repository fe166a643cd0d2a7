package io.belay.crash;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import io.belay.bench.audit.Violations.Kind;
import io.belay.node.cli.ExitCodes;
import org.agrona.IoUtil;

/**
 * One byte of a journal changes while its node is down. The node must mend it from the other, or refuse the journal; then an
 * operator takes that away, and the node is filled anew. What was damaged is never handed to anybody: the checks compare.
 */
record Rot() implements FaultKind
{
    /** Most of a file is room for what comes. */
    private static final int WRITTEN_TRIES = 4096;

    @Override
    public String name()
    {
        return "disk-rot";
    }

    /** The other copy must be whole. */
    @Override
    public boolean isForTheCalm()
    {
        return true;
    }

    @Override
    public Fault inject(final Pair pair, final Random random) throws IOException, InterruptedException, StuckException
    {
        final Machine machine = pair.machine(random.nextInt(2));
        machine.killNode();
        final Path file = choose(machine.journal(), random);
        pair.follower().damaged().begin(machine.journal(), file);
        final String place = name() + " of " + machine.name() + ", byte " + flip(file, random) + " of " +
            machine.journal().relativize(file);
        pair.note(place);
        machine.startNode(pair.files().write(machine));
        if (!machine.node().awaitReady(Machine.READY_TIMEOUT_MS))
        {
            if (!machine.node().awaitEnd(Machine.END_TIMEOUT_MS) || ExitCodes.CORRUPTION != machine.node().exitCode())
            {
                pair.violations().add(Kind.PROCESS, place + ": its node does not start, and does not say that its journal " +
                    "is damaged: " + machine.node().lastWords());
            }

            fillAnew(pair, machine);

            return Fault.over(place + ": refused, filled anew");
        }

        pair.awaitLive();
        final Order verify = Order.inspect("verify", machine.journal());
        if (verify.isDone())
        {
            pair.follower().damaged().end();

            return Fault.over(place + ": mended, or of no matter");
        }

        machine.killNode();
        fillAnew(pair, machine);

        return Fault.over(place + ": found by verify, filled anew");
    }

    /** What an operator does with a journal that is refused. */
    private static void fillAnew(final Pair pair, final Machine machine)
        throws IOException, InterruptedException, StuckException
    {
        machine.killNode();
        IoUtil.delete(machine.directory().toFile(), false);
        pair.follower().damaged().end();
        pair.checked(pair.nothingChecked());
        pair.mend();
        pair.awaitLive();
    }

    private static Path choose(final Path journal, final Random random) throws IOException
    {
        try (Stream<Path> all = Files.walk(journal))
        {
            final List<Path> files =
                all.filter(Files::isRegularFile).filter((file) -> file.toFile().length() > 0).sorted().toList();

            return files.get(random.nextInt(files.size()));
        }
    }

    private static long flip(final Path path, final Random random) throws IOException
    {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw"))
        {
            long offset = 0;
            int before = 0;
            for (int i = 0; 0 == before && i < WRITTEN_TRIES; i++)
            {
                offset = random.nextLong(file.length());
                file.seek(offset);
                before = file.read();
            }

            file.seek(offset);
            file.write(before ^ 1 << random.nextInt(Byte.SIZE));

            return offset;
        }
    }
}
