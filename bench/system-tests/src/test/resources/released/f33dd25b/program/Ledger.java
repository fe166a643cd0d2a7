import io.belay.runner.Command;
import io.belay.runner.Replica;
import io.belay.runner.StateMachine;
import io.belay.runner.Step;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** A state machine with replies, outputs, timers and a state hash. As a program, it runs a replica until its input ends. */
public final class Ledger implements StateMachine
{
    private final Map<String, Long> balances = new TreeMap<>();
    private String restored = "nothing";

    public static void main(final String[] args) throws IOException
    {
        try (Replica replica = Replica.start(new Replica.Context().aeronDirectoryName(args[0]).node(args[1])
            .market("ORDERS").outputMarket("TRADES").takeoverAfter(Duration.ZERO).stateHashInterval(Duration.ofMillis(1))
            .connectTimeout(Duration.ofMinutes(1)), new Ledger()))
        {
            System.in.readAllBytes();
        }
    }

    @Override
    public void onStart(final DataInputStream snapshot, final int version) throws IOException
    {
        if (null != snapshot)
        {
            for (int left = snapshot.readInt(); left > 0; left--)
            {
                balances.put(snapshot.readUTF(), snapshot.readLong());
            }

            restored = balances.toString();
        }
    }

    @Override
    public void onCommand(final Command command, final Step step)
    {
        final String[] words = command.text().split(" ");
        switch (words[0])
        {
            case "deposit" ->
            {
                balances.merge(words[1], Long.parseLong(words[2]), Long::sum);
                step.publish(command.text());
                step.reply(balances.toString());
            }
            case "schedule" ->
            {
                step.schedule(Long.parseLong(words[1]), step.timeMs() + Duration.parse(words[2]).toMillis());
                step.reply("scheduled");
            }
            case "cancel" -> step.reply(step.cancel(Long.parseLong(words[1])) ? "cancelled" : "no such timer");
            default -> step.reply("unknown command");
        }
    }

    @Override
    public void onTimer(final long id, final Step step)
    {
        step.publish("timer " + id);
    }

    @Override
    public void onSnapshot(final DataOutputStream snapshot) throws IOException
    {
        snapshot.writeInt(balances.size());
        for (final Map.Entry<String, Long> balance : balances.entrySet())
        {
            snapshot.writeUTF(balance.getKey());
            snapshot.writeLong(balance.getValue());
        }
    }

    @Override
    public long stateHash()
    {
        return balances.hashCode();
    }

    @Override
    public String toString()
    {
        return "restored " + restored;
    }
}
