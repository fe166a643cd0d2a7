import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Document;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Downloads and unpacks Maven with nothing but a JDK. Arguments: the version, the SHA-256 of its zip file, and the directory.
 * <p>
 * This program takes the same variables as Apache's Maven Wrapper: MVNW_REPOURL, MVNW_USERNAME and MVNW_PASSWORD. Unlike that
 * wrapper, it also uses the mirror, the credentials and the proxy in the user's settings.xml.
 */
public final class MavenDownload
{
    private static final String RELEASE_ARCHIVE = "https://archive.apache.org/dist/maven/maven-3/";
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(env\\.)?([^}]+)}");
    private static final Path SETTINGS = Path.of(System.getProperty("user.home"), ".m2", "settings.xml");
    private static final int TIMEOUT_MS = 60_000;

    private final Document settings;

    private MavenDownload() throws IOException, ParserConfigurationException
    {
        final var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        parser.setErrorHandler(null);
        try
        {
            settings = Files.exists(SETTINGS) ? parser.parse(SETTINGS.toFile()) : parser.newDocument();
        }
        catch (final SAXException ex)
        {
            throw new IOException(SETTINGS + " is not valid XML: " + ex.getMessage(), ex);
        }
    }

    public static void main(final String[] args) throws NoSuchAlgorithmException, ParserConfigurationException
    {
        try
        {
            final byte[] zip = new MavenDownload().download(args[0]);
            final String digest = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(zip));
            if (!digest.equals(args[1]))
            {
                throw new IOException("the file has the SHA-256 " + digest + " instead of " + args[1]);
            }

            unpack(zip, Path.of(args[2]));
        }
        catch (final IOException | IllegalArgumentException ex)
        {
            System.err.println("belay: cannot download Maven: " + withoutPassword(ex.toString()));
            System.exit(1);
        }
    }

    private byte[] download(final String version) throws IOException
    {
        final String override = System.getenv().getOrDefault("MVNW_REPOURL", "");
        final Map<String, String> mirror = override.isEmpty() ? mirrorOfCentral() : Map.of("url", override);
        if (Boolean.parseBoolean(mirror.get("blocked")))
        {
            throw new IOException(SETTINGS + " blocks the mirror " + mirror.get("id"));
        }

        final String directory = mirror.isEmpty() ? RELEASE_ARCHIVE + version + "/binaries" :
            mirror.getOrDefault("url", "").replaceFirst("/+$", "") + "/org/apache/maven/apache-maven/" + version;
        final URI uri = URI.create(directory + "/apache-maven-" + version + "-bin.zip");
        System.err.println("belay: downloading " + withoutPassword(uri.toString()));
        useCredentials(uri, serverOf(mirror, uri), useProxy());

        final URLConnection connection = uri.toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        try (InputStream in = connection.getInputStream())
        {
            return in.readAllBytes();
        }
    }

    private static String withoutPassword(final String text)
    {
        return text.replaceAll("//[^/]*@", "//");
    }

    /** As in Maven, a mirror of exactly that repository takes precedence over earlier ones with a pattern. */
    private Map<String, String> mirrorOfCentral()
    {
        return Stream.concat(
            elements("mirror").filter((mirror) -> "central".equals(mirror.get("mirrorOf"))),
            elements("mirror").filter((mirror) ->
            {
                final List<String> patterns = List.of(mirror.getOrDefault("mirrorOf", "").split("\\s*,\\s*", -1));
                return !patterns.contains("!central") && Stream.of("central", "*", "external:*").anyMatch(patterns::contains);
            })).findFirst().orElse(Map.of());
    }

    private Map<String, String> serverOf(final Map<String, String> mirror, final URI uri)
    {
        final String user = System.getenv().getOrDefault("MVNW_USERNAME", "");
        if (!mirror.isEmpty() && !user.isEmpty())
        {
            return Map.of("username", user, "password", System.getenv().getOrDefault("MVNW_PASSWORD", ""));
        }

        final String[] userInfo = Optional.ofNullable(uri.getUserInfo()).orElse("").split(":", 2);

        return elements("server").filter((server) -> server.getOrDefault("id", "").equals(mirror.get("id"))).findFirst()
            .orElse(2 == userInfo.length ? Map.of("username", userInfo[0], "password", userInfo[1]) : Map.of());
    }

    /** Configures the first active proxy, and returns its settings. */
    private Map<String, String> useProxy()
    {
        final Map<String, String> proxy =
            elements("proxy").filter((candidate) -> !"false".equals(candidate.get("active"))).findFirst().orElse(Map.of());
        if (proxy.containsKey("host"))
        {
            for (final String scheme : List.of("http", "https"))
            {
                System.setProperty(scheme + ".proxyHost", proxy.get("host"));
                System.setProperty(scheme + ".proxyPort", proxy.getOrDefault("port", "8080"));
            }

            System.setProperty("http.nonProxyHosts", proxy.getOrDefault("nonProxyHosts", ""));
            System.setProperty("jdk.http.auth.tunneling.disabledSchemes", "");
        }

        return proxy;
    }

    /** Sends each password once, so that a wrong one does not lock the account, and never to the target of a redirect. */
    private static void useCredentials(final URI uri, final Map<String, String> server, final Map<String, String> proxy)
    {
        final var unsent = new HashMap<>(
            Map.of(Authenticator.RequestorType.SERVER, server, Authenticator.RequestorType.PROXY, proxy));
        Authenticator.setDefault(new Authenticator()
        {
            @Override
            protected PasswordAuthentication getPasswordAuthentication()
            {
                final boolean isKnown = RequestorType.PROXY == getRequestorType() || getRequestingHost().equals(uri.getHost());
                final Map<String, String> login = isKnown ? unsent.put(getRequestorType(), Map.of()) : Map.of();

                return login.containsKey("username") ?
                    new PasswordAuthentication(login.get("username"), login.getOrDefault("password", "").toCharArray()) : null;
            }
        });
    }

    /** Returns the children of each element with the given name, with variables replaced. */
    private Stream<Map<String, String>> elements(final String name)
    {
        final NodeList elements = settings.getElementsByTagName(name);

        return IntStream.range(0, elements.getLength()).mapToObj((index) ->
        {
            final Map<String, String> children = new HashMap<>();
            for (Node child = elements.item(index).getFirstChild(); null != child; child = child.getNextSibling())
            {
                children.put(child.getNodeName(), VARIABLE.matcher(child.getTextContent().strip()).replaceAll(
                    (match) -> Matcher.quoteReplacement(null == match.group(1) ?
                    System.getProperty(match.group(2), match.group()) :
                    System.getenv().getOrDefault(match.group(2), match.group()))));
            }

            return children;
        });
    }

    /** Renames the directory into place, so that an interrupted or concurrent download never leaves half a Maven there. */
    private static void unpack(final byte[] zip, final Path directory) throws IOException
    {
        final Path partial = Files.createTempDirectory(Files.createDirectories(directory.getParent()), "partial");
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(zip)))
        {
            for (ZipEntry entry = in.getNextEntry(); null != entry; entry = in.getNextEntry())
            {
                if (!entry.isDirectory())
                {
                    final Path file = partial.resolve(entry.getName().substring(entry.getName().indexOf('/') + 1));
                    Files.createDirectories(file.getParent());
                    Files.copy(in, file);
                }
            }
        }

        if (!partial.resolve("bin/mvn").toFile().setExecutable(true))
        {
            throw new IOException("cannot make bin/mvn executable in " + partial);
        }

        if (!Files.isExecutable(directory.resolve("bin/mvn")))
        {
            Files.move(partial, directory, StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
