package io.belay.files.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;

import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/** An element of an answer. What is no XML, or has a DTD, is an element without a name or children. */
final class Xml
{
    private static final Xml NONE = new Xml(null);

    private final Element element;

    private Xml(final Element element)
    {
        this.element = element;
    }

    static Xml parse(final byte[] bytes)
    {
        // A server that takes long sends blanks first, which may not stand before a declaration.
        int start = 0;
        while (start < bytes.length && Character.isWhitespace(bytes[start]))
        {
            start++;
        }

        try
        {
            return start == bytes.length ? NONE :
                new Xml(parser().parse(new ByteArrayInputStream(bytes, start, bytes.length - start)).getDocumentElement());
        }
        catch (final SAXException | IOException ex)
        {
            return NONE;
        }
    }

    private static DocumentBuilder parser()
    {
        try
        {
            final DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            final DocumentBuilder parser = factory.newDocumentBuilder();
            parser.setErrorHandler(new DefaultHandler()); // The usual one prints.

            return parser;
        }
        catch (final ParserConfigurationException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    static String escape(final String text)
    {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    boolean is(final String name)
    {
        return null != element && name.equals(element.getLocalName());
    }

    List<Xml> children(final String name)
    {
        final List<Xml> children = new ArrayList<>();
        for (Node node = null == element ? null : element.getFirstChild(); null != node; node = node.getNextSibling())
        {
            if (node instanceof final Element child && name.equals(child.getLocalName()))
            {
                children.add(new Xml(child));
            }
        }

        return children;
    }

    /** Of the first such child, or empty. */
    String text(final String name)
    {
        final List<Xml> children = children(name);

        return children.isEmpty() ? "" : children.get(0).element.getTextContent();
    }
}
