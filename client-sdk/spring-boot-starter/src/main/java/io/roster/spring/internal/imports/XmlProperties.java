// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NamedNodeMap;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Reads XML as properties. A key is the path of an element or attribute, with the root, as in Spring Cloud Alibaba.
 * Repeated elements are a list. It also reads the format of {@link java.util.Properties}. Stateless; thread: any.
 */
final class XmlProperties {

    /** Limits the recursion. */
    private static final int MAX_DEPTH = 200;

    private XmlProperties() {}

    static Map<String, Object> parse(String xml) throws IOException {
        Element root = root(xml);
        Map<String, Object> properties = new LinkedHashMap<>();
        List<Element> entries = children(root).getOrDefault("entry", List.of());
        if (root.getTagName().equals("properties")
                && !entries.isEmpty()
                && entries.get(0).hasAttribute("key")) {
            entries.forEach(entry -> properties.put(entry.getAttribute("key"), entry.getTextContent()));
        } else {
            add(root.getTagName(), root, properties);
        }
        return properties;
    }

    /** A content cannot make the application read a file or a URL. */
    private static Element root(String xml) throws IOException {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            factory.setFeature("http://apache.org/xml/features/nonvalidating/load-external-dtd", false);
            factory.setAttribute(XMLConstants.ACCESS_EXTERNAL_DTD, "");
            factory.setAttribute("jdk.xml.maxElementDepth", Integer.toString(MAX_DEPTH));
            DocumentBuilder parser = factory.newDocumentBuilder();
            parser.setErrorHandler(new DefaultHandler());
            return parser.parse(new InputSource(new StringReader(xml))).getDocumentElement();
        } catch (ParserConfigurationException | SAXException broken) {
            throw new IOException(broken);
        }
    }

    private static void add(String key, Element element, Map<String, Object> properties) {
        NamedNodeMap attributes = element.getAttributes();
        for (int i = 0; i < attributes.getLength(); i++) {
            properties.put(
                    key + "." + attributes.item(i).getNodeName(),
                    attributes.item(i).getNodeValue());
        }
        Map<String, List<Element>> children = children(element);
        if (children.isEmpty() && !element.getTextContent().isBlank()) {
            properties.put(key, element.getTextContent().strip());
        }
        children.forEach((name, same) -> {
            for (int i = 0; i < same.size(); i++) {
                add(key + "." + name + (same.size() == 1 ? "" : "[" + i + "]"), same.get(i), properties);
            }
        });
    }

    private static Map<String, List<Element>> children(Element parent) {
        Map<String, List<Element>> byName = new LinkedHashMap<>();
        for (Node node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
            if (node instanceof Element child) {
                byName.computeIfAbsent(child.getTagName(), name -> new ArrayList<>())
                        .add(child);
            }
        }
        return byName;
    }
}
