import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.Socket;
import java.util.List;

/** Sends commands to a Redis gateway, and prints the replies without the ids of entries and the wording of errors. */
public final class RedisUser
{
    private static final List<String> COMMANDS = List.of(
        "GET cash/anna", "AUTH risk reader-password", "GET cash/anna", "SET cash/anna 0", "AUTH trader writer-password",
        "WATCH cash/anna", "MULTI", "DECRBY cash/anna 20", "INCRBY cash/zoe 20", "EXEC", "MGET cash/anna cash/zoe cash/none",
        "SET lease mine NX EX 3600", "SET lease yours NX", "INCR lease", "PERSIST lease", "TTL lease", "DEL lease",
        "KEYS cash/*", "XADD BTC-USD * data sell", "XLEN BTC-USD", "XRANGE BTC-USD - + COUNT 1",
        "XREAD COUNT 1 STREAMS BTC-USD 0", "QUIT");

    public static void main(final String[] args) throws IOException
    {
        final StringBuilder requests = new StringBuilder();
        for (final String command : COMMANDS)
        {
            final String[] words = command.split(" ");
            requests.append("*" + words.length + "\r\n");
            for (final String word : words)
            {
                requests.append("$" + word.length() + "\r\n" + word + "\r\n");
            }
        }

        try (Socket socket = new Socket("127.0.0.1", Integer.parseInt(args[0])))
        {
            socket.getOutputStream().write(requests.toString().getBytes(UTF_8));
            System.out.print(new String(socket.getInputStream().readAllBytes(), UTF_8).replace("\r\n", "\n")
                .replaceAll("\\$\\d+\n\\d+-\\d+\n", "(id)\n").replaceAll("(?m)^(-[A-Z]+) .*", "$1"));
        }
    }
}
